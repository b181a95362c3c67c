"""Keeps faulty responses, so that a fault can be explained after the run."""

import threading
import time

from browser import Response

_lock = threading.Lock()


def keep(logs, title, cause):
    """Appends a fault to faults.log. The cause is a response, or an exception that may have been raised for one."""
    while isinstance(cause, BaseException):
        cause = getattr(cause, "response", cause.__context__)
    evidence = cause.excerpt() if isinstance(cause, Response) else "There was no response."
    with _lock, open(logs / "faults.log", "a", encoding="utf-8") as log:
        print(f"== {time.strftime('%T', time.gmtime())} {title}\n{evidence}\n", file=log)
