"""The articles and files that every site publishes. They are the same in every run."""

import os
import random
import struct
import zlib

MIB = 1 << 20
# The node's default cache size, and the size for the stress test, which the crawler overflows.
DEFAULT_CACHE_MIB, SMALL_CACHE_MIB = 1024, 32
ARTICLES = range(1, 21)
# Many sites link to a style sheet in which nothing has been customized yet.
EMPTY_FILE = "custom.css"
# The sizes of the large files, by name.
DOWNLOADS = {"brochure.zip": 3 * MIB, "press-kit.zip": 10 * MIB}
# Only the crawler requests these old photos. Together, they are about five times as large as the small cache.
ARCHIVE = [f"archive-{number}.png" for number in range(320)]
# These uploads have failed and left empty files. Unlike the style sheet, they are unpopular enough to be evicted.
EMPTY_PHOTOS = ARCHIVE[::20]
# The web server handles this folder itself, so that the scanner does not make the application render error pages.
ARCHIVES = "/archives"

WORDS = "a the our with from fresh roasted coffee beans grow slowly on green hills and taste of sweet fruit".split()
LAST_MODIFIED = 1_700_000_000
# The CRC-32 of each file that write_files has written, by name.
CHECKSUMS = {}


def articles(media_url):
    """Returns the HTML of each article."""
    chance = random.Random("articles")
    return [
        f'<link rel="stylesheet" href="{media_url}/{EMPTY_FILE}"><img src="{media_url}/photo-{number}.png" alt="">'
        + "".join(f"<p>{' '.join(chance.choices(WORDS, k=80))}.</p>" for _ in range(10))
        for number in ARTICLES]


def write_files(directory):
    chance = random.Random("files")
    files = {EMPTY_FILE: b""} | {name: chance.randbytes(size) for name, size in DOWNLOADS.items()}
    files |= {f"photo-{number}.png": photo(chance, chance.randint(200, 500)) for number in ARTICLES}
    files |= {name: photo(chance, chance.randint(300, 1100)) for name in ARCHIVE}
    files |= dict.fromkeys(EMPTY_PHOTOS, b"")
    directory.mkdir(parents=True, exist_ok=True)
    for name, content in files.items():
        (directory / name).write_bytes(content)
        CHECKSUMS[name] = zlib.crc32(content)
        os.utime(directory / name, (LAST_MODIFIED, LAST_MODIFIED))


def photo(chance, width):
    """Returns a square PNG image of gray noise. Like a real photo, it cannot be compressed further."""
    rows = b"".join(b"\0" + chance.randbytes(width) for _ in range(width))
    chunks = [b"IHDR" + struct.pack(">IIB4x", width, width, 8), b"IDAT" + zlib.compress(rows, 0), b"IEND"]
    return b"\x89PNG\r\n\x1a\n" + b"".join(
        struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks)
