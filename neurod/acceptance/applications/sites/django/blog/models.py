from django.db import models


class Post(models.Model):
    text = models.TextField()
    image = models.FileField(blank=True)
