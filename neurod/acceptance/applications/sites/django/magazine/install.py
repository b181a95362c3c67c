"""Installs the blog, and adds the customer's account, the articles and the static files. Arguments: USER PASSWORD"""

import json
import os
import runpy
import sys
from pathlib import Path

from django.apps import apps
from django.core.management import call_command

runpy.run_module("blog.install")
apps.get_model("auth.User").objects.create_user("Bartholomew", password=sys.argv[2])
for html in json.loads(Path(os.environ["DATA"], "articles.json").read_text()):
    apps.get_model("blog.Post").objects.create(text=html)
call_command("collectstatic", interactive=False)
