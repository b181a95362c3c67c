"""Creates the database, the editor's account and the first post. Arguments: USER PASSWORD"""

import sys

import django
from django.apps import apps
from django.core.management import call_command

django.setup()
call_command("migrate", run_syncdb=True)
apps.get_model("auth.User").objects.create_superuser(sys.argv[1], password=sys.argv[2])
apps.get_model("blog.Post").objects.create(text="First edition")
