"""The blog as it would run in production, with a database server and with WhiteNoise for its static files."""

import os

from blog.settings import *

ROOT_URLCONF = "magazine.urls"
STATICFILES_STORAGE = "django.contrib.staticfiles.storage.ManifestStaticFilesStorage"
DATABASES = {"default": {
    "ENGINE": "django.db.backends.mysql", "NAME": "site", "HOST": os.environ["DATA"] + "/database.sock"}}
INSTALLED_APPS += ["magazine"]
MIDDLEWARE.insert(1, "whitenoise.middleware.WhiteNoiseMiddleware")
