from django.contrib.auth.views import LoginView
from django.urls import include, path
from django.views.generic import DetailView, ListView

from blog.models import Post

urlpatterns = [
    path("", ListView.as_view(model=Post, template_name="page.html")),
    path("posts/<int:pk>/", DetailView.as_view(model=Post, template_name="page.html")),
    path("accounts/login/", LoginView.as_view(template_name="admin/login.html")),
    path("", include("blog.urls")),
]
