"""The soak's site with converted images. Each version of a photo has its own width, which survives the conversion."""

import itertools
import random
from dataclasses import dataclass
from functools import partial
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any

from browser import NAVIGATION_HEADERS, Response, WrongResponse
from day import content
from day.caches import PORT
from day.traffic import GUEST, Person
from system import expect, run

if TYPE_CHECKING:
    from soak import Soak

HOST = "images.localhost"
PHOTOS = 3
FIRST_WIDTH = 100
VISITOR = Person(GUEST, "127.2.0.2")
DISPLAY = NAVIGATION_HEADERS | {"Accept": "image/avif,image/*", "Sec-Fetch-Dest": "image", "Sec-Fetch-Mode": "no-cors"}
DOWNLOAD = DISPLAY | {"Sec-Fetch-Dest": "empty"}


@dataclass
class Photo:
    path: str
    # The PNG files by their width, which grows with each version.
    versions: dict[int, bytes]
    # The smallest width that each node may still serve, by node ID.
    oldest: dict[int, int]


class PhotoOrigin(BaseHTTPRequestHandler):
    def __init__(self, photos: list[Photo], *arguments: Any) -> None:
        self.photos = {photo.path: photo for photo in photos}
        super().__init__(*arguments)

    def do_GET(self) -> None:
        photo = self.photos.get(self.path)
        body = photo.versions[max(photo.versions)] if photo else b""
        self.send_response_only(200 if photo else 404)
        self.send_header("Content-Type", "image/png")
        self.send_header("Cache-Control", "max-age=86400")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class ImageSite:
    """Photos that are displayed, downloaded, replaced and purged."""

    url = f"http://{HOST}:{PORT}"

    def __init__(self, soak: "Soak", port: int) -> None:
        self.soak = soak
        self.settings = {"hosts": HOST, "origin": f"http://127.0.0.1:{port}", "http": "serve", "images": "on"}
        self.widths = itertools.count(FIRST_WIDTH)
        self.photos = [
            Photo(f"/{number}.png", self._new_version(), {server.id: 0 for server in soak.servers})
            for number in range(PHOTOS)
        ]
        self.decoded_widths: dict[bytes, int] = {}
        self.directory = soak.new_directory()
        self.visitor = soak.new_visitor(self, VISITOR)
        soak.serve(port, partial(PhotoOrigin, self.photos))

    def _new_version(self) -> dict[int, bytes]:
        width = next(self.widths)
        return {width: content.photo(random.Random(width), width)}

    def replace(self) -> None:
        photo = random.choice(self.photos)
        # Other threads read the old dictionary, so it is replaced and not changed.
        photo.versions = photo.versions | self._new_version()
        pending = self.soak.purge([self.url + photo.path])
        photo.oldest.update(dict.fromkeys(photo.oldest.keys() - pending, max(photo.versions)))

    def visit(self) -> None:
        """Displays and downloads a photo. A download must get the original."""
        photo = random.choice(self.photos)
        for headers in (DISPLAY, DOWNLOAD):
            oldest = dict(photo.oldest)
            response = self.visitor.fetch("GET", photo.path, None, headers).expect()
            node = self.visitor.route.server.id
            if headers is DISPLAY and response.headers.get_content_type() == "image/avif":
                width = self._decode(response)
                self.soak.count("converted images")
            else:
                width = next((width for width, file in photo.versions.items() if file == response.body), 0)
                self.soak.count("original images")
            if width not in photo.versions:
                raise WrongResponse(f"{response} from n{node} is no version of that photo", response)
            if width < oldest[node]:
                self.soak.add_purged(f"{response} from n{node} has a width of {width}, not {oldest[node]}", response)

    def _decode(self, response: Response) -> int:
        """Returns the width of an AVIF file, after checking that all of it can be decoded."""
        if response.body not in self.decoded_widths:
            source, pixels = self.directory / "copy.avif", self.directory / "pixels.v"
            source.write_bytes(response.body)
            run("vips", "copy", f"{source}[fail]", pixels)
            width, height = (int(run("vipsheader", "--field", side, pixels)) for side in ("width", "height"))
            expect(width == height, f"{response} is not square")
            self.decoded_widths[response.body] = width
        return self.decoded_widths[response.body]
