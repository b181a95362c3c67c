"""MkDocs hooks that adapt the repository's Markdown files for the documentation site."""

import os
import re
from pathlib import Path

LINK = re.compile(r"\[([^]]+)]\((\.\./[^)#]*)(#[^)]*)?\)")


def on_config(config):
    """Builds the navigation from docs/README.md, where a bold word starts a section and italics a group."""
    nav = [{"Overview": "README.md"}]
    entries = groups = nav
    index = Path(config["docs_dir"], "README.md").read_text()
    for section, group, title, page in re.findall(r"\*\*(\w+)\*\*|\n\*([\w ]+)\*\n|\[([^]]+)]\(([^)]+\.md)\)", index):
        if section:
            entries = groups = []
            nav.append({section: groups})
        elif group:
            groups.append({group: (entries := [])})
        else:
            entries.append({title: page})
    config["nav"] = nav


def on_page_markdown(markdown, page, config, files):
    """Points links to files outside docs/ at REPOSITORY_URL, or turns them into plain text if it is not set."""
    docs = Path(config["docs_dir"]).resolve()
    repository = os.environ.get("REPOSITORY_URL")

    def replace(link):
        target = (Path(page.file.abs_src_path).parent / link[2]).resolve()
        if target.is_relative_to(docs):
            return link[0]
        path = target.relative_to(docs.parent)
        return f"[{link[1]}]({repository}/blob/main/{path}{link[3] or ''})" if repository else link[1]

    return LINK.sub(replace, markdown)
