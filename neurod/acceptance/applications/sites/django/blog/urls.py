import secrets

from django.conf import settings
from django.contrib import admin
from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.template import RequestContext, Template
from django.urls import path
from django.views.decorators.cache import cache_control
from django.views.static import serve

from blog.models import Post


def page(request, body, **context):
    template = Template(f"<!DOCTYPE html><html><head><title>Blog</title></head><body>{body}</body></html>")
    return HttpResponse(template.render(RequestContext(request, context)))


@cache_control(max_age=3600)
def home(request):
    """Greets the user, which makes Django add Vary: Cookie."""
    body = "Hello, {{ user }}. {% for post in posts %}<p>{{ post.text }}</p>{% endfor %}"
    return page(request, body, posts=Post.objects.all())


@cache_control(max_age=3600)
def post(request, number):
    return page(request, "{{ post.text }}", post=get_object_or_404(Post, pk=number))


@cache_control(max_age=300)
def contact(request):
    """Has a lifetime, but must not be shared, because each visitor needs a separate CSRF token."""
    body = '{{ request.POST.message }}<form method="post">{% csrf_token %}<input name="message"></form>'
    return page(request, body)


@cache_control(public=True, max_age=600)
def planted(request, name):
    """Personalizes a page in ways that Django does not notice, so that the response has no Vary header."""
    nonce = secrets.token_urlsafe()
    texts = {
        "cookie": f"Welcome back, {request.COOKIES.get('customer', 'guest')}",
        "analytics": "Returning customers save 10%" if "_ga" in request.COOKIES else "",
        "language": "9 EUR" if request.headers.get("Accept-Language") == "de" else "9 USD",
        "address": f"Your address is {request.headers['X-Forwarded-For']}",
        "device-and-nonce": f"{'Tap' if 'Mobile' in request.headers['User-Agent'] else 'Click'} {nonce}",
        "nonce": nonce,
    }
    response = page(request, "{{ text }}", text=texts[name])
    response["Content-Security-Policy"] = f"script-src 'nonce-{nonce}'"
    return response


admin.site.register(Post)
urlpatterns = [
    path("", home),
    path("posts/<int:number>/", post),
    path("contact/", contact),
    path("planted/<name>/", planted),
    path("admin/", admin.site.urls),
    path("media/<path:path>", serve, {"document_root": settings.MEDIA_ROOT}),
]
