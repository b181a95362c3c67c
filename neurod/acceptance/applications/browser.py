"""An HTTP client that keeps cookies, follows redirects and fills in forms. It has no cache and runs no scripts."""

import gzip
import http.client
import re
import secrets
import ssl
import subprocess
import zlib
from contextlib import closing
from dataclasses import dataclass, field
from functools import cached_property
from html.parser import HTMLParser
from urllib.parse import urlencode, urljoin, urlsplit

from system import Failure

NETWORK_ERRORS = (OSError, http.client.HTTPException)
# How much of a faulty response's body is kept.
EXCERPT_BYTES = 2000
NAVIGATION_HEADERS = {
    "User-Agent": "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
    "Accept": "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
    "Accept-Language": "en-US,en;q=0.5",
    "Accept-Encoding": "gzip",
    "Upgrade-Insecure-Requests": "1",
    "Sec-Fetch-Dest": "document",
    "Sec-Fetch-Mode": "navigate",
    "Sec-Fetch-Site": "same-origin",
}


@dataclass
class Image:
    """A PNG file to upload."""

    name: str
    content: bytes


class WrongResponse(Failure):
    """Reports a response that has failed a check."""

    def __init__(self, problem, response=None):
        super().__init__(problem)
        self.response = response


class BrokenResponse(http.client.HTTPException):
    """Reports a response whose body has ended early or cannot be decoded."""

    def __init__(self, problem, response=None):
        super().__init__(problem)
        self.response = response


@dataclass
class Response:
    url: str
    status: int
    headers: http.client.HTTPMessage
    encoded_body: bytes

    @cached_property
    def body(self):
        encoding = self.headers["Content-Encoding"]
        if not encoding or not self.encoded_body:
            return self.encoded_body
        try:
            if encoding == "gzip":
                return gzip.decompress(self.encoded_body)
            return subprocess.check_output([{"br": "brotli", "zstd": "zstd"}[encoding], "-dc"], input=self.encoded_body)
        except (EOFError, gzip.BadGzipFile, zlib.error, subprocess.CalledProcessError) as error:
            raise BrokenResponse(f"{self} cannot be decoded: {error!r}", self) from error

    @property
    def text(self):
        return self.body.decode(errors="replace")

    @property
    def cache_status(self):
        return self.headers.get("Cache-Status", "")

    @property
    def is_hit(self):
        return "; hit" in self.cache_status

    def expect(self, text=""):
        """Checks that the request succeeded and that the body contains the text."""
        if not 200 <= self.status < 300:
            raise WrongResponse(f"{self} failed: {self.text[:200]!r}", self)
        if text not in self.text:
            raise WrongResponse(f"{self} does not contain {text!r}", self)
        return self

    def find(self, pattern):
        """Returns the first group of the pattern's first match in the body."""
        match = re.search(pattern, self.text)
        if not match:
            raise WrongResponse(f"{self} does not match {pattern}", self)
        return match[1]

    def excerpt(self):
        """Returns the status, the headers and the start of the body, which is decoded if possible."""
        try:
            start = self.body[:EXCERPT_BYTES]
        except BrokenResponse:
            start = self.encoded_body[:EXCERPT_BYTES]
        headers = "".join(f"{name}: {value}\n" for name, value in self.headers.items())
        return f"{self.status} for {self.url}\n{headers}\n{start!r}"

    def __str__(self):
        return f"{self.url} ({self.status}, {self.headers['Cache-Status']})"


class Browser:
    """One visitor of a site. Each request names the previous page in its Referer header."""

    def __init__(self, site, cookies=(), address=None):
        self.site = site
        self.address = address
        self.cookies = dict(cookies)
        self.current_page = None
        self.navigation_headers = NAVIGATION_HEADERS

    def get(self, url, headers=None):
        return self._follow(self.send("GET", url, headers=headers))

    def post(self, url, fields, multipart=False):
        if multipart:
            content_type, body = _multipart(fields)
        else:
            content_type, body = "application/x-www-form-urlencoded", urlencode(fields)
        return self._follow(self.send("POST", url, body, {"Content-Type": content_type}))

    def submit(self, url, values):
        """Opens a page and submits the form that has all the given fields, along with its hidden fields."""
        page = self.get(url).expect()
        for form in _FormParser(page.text).forms:
            if form.names >= values.keys():
                return self.post(urljoin(page.url, form.action), form.hidden | values, form.multipart)
        raise WrongResponse(f"{page} has no form with the fields {', '.join(values)}", page)

    def send(self, method, url, body=None, headers=None):
        """Sends a single request, without following redirects."""
        response = self.fetch(method, url, body, self.navigation_headers | (headers or {}))
        if response.status == 200 and response.headers.get_content_type() == "text/html":
            self.current_page = response.url
        return response

    def fetch(self, method, url, body, headers):
        """Sends a request without leaving the current page. Several threads may call this method at once."""
        parts = urlsplit(urljoin(self.site, url))
        headers = {"Host": parts.netloc} | headers
        if self.current_page:
            headers.setdefault("Referer", self.current_page)
        if method != "GET":
            headers["Origin"] = f"{parts.scheme}://{parts.netloc}"
        if self.cookies:
            headers["Cookie"] = "; ".join(f"{name}={value}" for name, value in self.cookies.copy().items())
        with self.borrow_connection(parts) as connection:
            connection.source_address = self.address and (self.address, 0)
            connection.request(method, parts.path + (parts.query and "?" + parts.query), body, headers)
            response = self._receive(parts.geturl(), connection.getresponse())
        for cookie in response.headers.get_all("Set-Cookie", []):
            name, _, value = cookie.split(";")[0].partition("=")
            self.cookies[name] = value
            if "max-age=0" in cookie.lower():
                self.cookies.pop(name, None)
        return response

    def _receive(self, url, reply):
        response = Response(url, reply.status, reply.headers, b"")
        try:
            response.encoded_body = reply.read(EXCERPT_BYTES)
            response.encoded_body += self.read_rest(reply)
            # When it is asked for a number of bytes, the client does not report an early end.
            if reply.length:
                raise http.client.IncompleteRead(b"", reply.length)
        except NETWORK_ERRORS as error:
            response.encoded_body += getattr(error, "partial", b"")
            raise BrokenResponse(f"{response} broke off: {error!r}", response) from error
        return response

    def read_rest(self, reply):
        """Reads a body whose start has arrived. Subclasses can override this method to act during a download."""
        return reply.read()

    def borrow_connection(self, url):
        """Returns a context that holds a connection. Subclasses can override this method to reuse connections."""
        return closing(self.connect(url))

    def connect(self, url):
        """Returns a connection for a request. Subclasses can override this method to choose another server."""
        return _connect(url)

    def _follow(self, response):
        for _ in range(10):
            if response.status not in (301, 302, 303, 307, 308):
                return response
            response = self.send("GET", urljoin(response.url, response.headers["Location"]))
        raise WrongResponse(f"{response} redirects too often", response)


class OriginVisitor(Browser):
    """A browser that bypasses the caches, so that they do not notice its requests."""

    def __init__(self, application, cookies=()):
        super().__init__(application.url, cookies)
        self.port = application.port

    def connect(self, url):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)


def _connect(url):
    if url.scheme == "http":
        # Browsers resolve the subdomains of localhost themselves.
        host = "localhost" if url.hostname.endswith(".localhost") else url.hostname
        return http.client.HTTPConnection(host, url.port, timeout=120)
    # The node cannot reach a certificate authority from the test network, so it uses a development certificate.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return http.client.HTTPSConnection(url.netloc, timeout=120, context=context)


def _multipart(fields):
    boundary = secrets.token_hex(16)
    body = b""
    for name, value in fields.items():
        body += f'--{boundary}\r\nContent-Disposition: form-data; name="{name}"'.encode()
        if isinstance(value, Image):
            body += f'; filename="{value.name}"\r\nContent-Type: image/png\r\n\r\n'.encode() + value.content + b"\r\n"
        else:
            body += f"\r\n\r\n{value}\r\n".encode()
    return f"multipart/form-data; boundary={boundary}", body + f"--{boundary}--\r\n".encode()


@dataclass
class _Form:
    action: str
    multipart: bool
    names: set = field(default_factory=set)
    hidden: dict = field(default_factory=dict)


class _FormParser(HTMLParser):
    def __init__(self, html):
        super().__init__()
        self.forms = []
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        attrs = dict(attrs)
        if tag == "form":
            self.forms.append(_Form(attrs.get("action") or "", attrs.get("enctype") == "multipart/form-data"))
        elif self.forms and tag in ("input", "textarea", "button") and "name" in attrs:
            self.forms[-1].names.add(attrs["name"])
            if attrs.get("type") == "hidden":
                self.forms[-1].hidden[attrs["name"]] = attrs.get("value") or ""
