"""Plans who opens which page at what time. The plan depends only on the site and the day's length and number."""

import itertools
import random
from dataclasses import dataclass, field
from ipaddress import IPv4Network

from day import content

# RFC 2544 reserves these addresses for benchmarks. A cache might trust visitors with loopback or private addresses.
NETWORK = IPv4Network("198.18.0.0/15")

GUEST, CRAWLER, SCANNER, CUSTOMER, EDITOR = "guest", "crawler", "scanner", "customer", "editor"
# The scanner is four times as fast as the origin allows, and needs some seconds to use up the allowed burst.
PROBES_PER_SECOND = 40
MIN_SCAN_SECONDS = 15
RETURNING_SHARE = 0.3
CAMPAIGN_SHARE = 0.2
DOWNLOAD_SHARE = 0.05
CONSENT_SHARE = 0.5
CHAT_SHARE = 0.2


@dataclass(eq=False)
class Person:
    role: str
    address: str
    # Other companies' scripts set these cookies on the first page. They cannot be recorded without the internet.
    cookies: dict = field(default_factory=dict)


@dataclass
class Click:
    """A person opens a page or a file, a number of seconds into the day."""

    time: float
    person: Person
    path: str
    query: str = ""


def plan(site, seconds, day=0):
    """Returns the day's clicks in order. Each day has different anonymous visitors."""
    addresses = map(str, itertools.islice(NETWORK.hosts(), day, None, 61))
    times = range(1, seconds, 10)
    clicks = [
        *_signed_in(Person(EDITOR, next(addresses)), site.personal_pages + site.edited_pages, times[1::2]),
        *_signed_in(Person(CUSTOMER, next(addresses)), site.customer_pages + site.public_pages[:3], times[::2]),
        *_crawler(site, seconds, addresses),
        *_guests(site, seconds, addresses, day),
    ]
    return sorted((click for click in clicks if click.time < seconds), key=lambda click: click.time)


def scan(seconds):
    """Returns the requests of a scanner that looks for forgotten backups around the time of the second edit."""
    scanner = Person(SCANNER, str(NETWORK[-3]))
    probes = round(max(MIN_SCAN_SECONDS, 0.15 * seconds) * PROBES_PER_SECOND)
    return [
        Click(0.1 * seconds + number / PROBES_PER_SECOND, scanner, f"{content.ARCHIVES}/backup-{number}.zip")
        for number in range(probes)]


def _signed_in(person, pages, times):
    for time, path in zip(times, itertools.cycle(pages)):
        yield Click(time, person, path)
        # If a cache has stored the person's page, this request reveals the leak.
        yield Click(time + 2, Person(CRAWLER, str(NETWORK[-2])), path)


def _crawler(site, seconds, addresses):
    """Requests every page and file once, from several addresses, so that a small cache overflows on any day."""
    chance = random.Random("crawler")
    crawlers = [Person(CRAWLER, next(addresses)) for _ in range(8)]
    paths = [*site.public_pages, site.moved_page, site.missing_page]
    paths += [f"{site.media_url}/{name}" for name in [*content.ARCHIVE, *content.DOWNLOADS]]
    chance.shuffle(paths)
    for number, path in enumerate(paths):
        yield Click(number * seconds / len(paths), chance.choice(crawlers), path)


def _guests(site, seconds, addresses, day):
    chance = random.Random("guests" + "+" * day)
    pages = [*site.public_pages, site.moved_page, site.missing_page]
    # The popularity of the pages follows Zipf's law.
    weights = [1 / rank for rank in range(1, len(pages) + 1)]
    last_seen = {}
    for time in sorted(chance.uniform(0, seconds) for _ in range(seconds * site.visits_per_minute // 60)):
        absent = [guest for guest, seen in last_seen.items() if seen < time]
        is_returning = absent and chance.random() < RETURNING_SHARE
        guest = chance.choice(absent) if is_returning else Person(GUEST, next(addresses), _cookies(chance))
        query = _campaign(chance) if chance.random() < CAMPAIGN_SHARE else ""
        for path in chance.choices(pages, weights, k=chance.randint(1, 5)):
            yield Click(time, guest, path, query)
            time, query = time + chance.uniform(2, 8), ""
        if chance.random() < DOWNLOAD_SHARE:
            yield Click(time, guest, f"{site.media_url}/{chance.choice(list(content.DOWNLOADS))}")
        last_seen[guest] = time


def _cookies(chance):
    cookies, number = {}, chance.randrange(10**9)
    if chance.random() < CONSENT_SHARE:
        cookies |= {"cmplz_banner-status": "dismissed", "cmplz_statistics": "allow", "_ga": f"GA1.1.{number}.1"}
    if chance.random() < CHAT_SHARE:
        cookies |= {"TawkConnectionTime": "0", "twk_idm_key": f"{number:x}"}
    return cookies


def _campaign(chance):
    click_id = chance.randbytes(12).hex()
    return chance.choice(["?utm_source=newsletter&utm_medium=email", f"?gclid={click_id}", f"?fbclid={click_id}"])
