"""index.py SITE: replaces DocFX's search index, which has one entry per page, by one with an entry per section.

It fails if a page would load a file from another host.
"""
import json
import re
import sys
from html.parser import HTMLParser
from pathlib import Path

HEADINGS = ("h1", "h2", "h3")
# The changelog describes earlier releases, and the index only repeats the titles.
UNSEARCHED = ("CHANGELOG.html", "docs/README.html")


class Page(HTMLParser):
    def __init__(self, href):
        super().__init__()
        self.href = href
        self.sections = []
        self.is_searched = href not in UNSEARCHED
        self.field = None

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        loaded = attributes.get("href" if tag == "link" else "src") or ""
        if re.match(r"(https?:)?//", loaded):
            sys.exit(f"{self.href} loads {loaded} from another host; add the file to docs instead")
        if tag == "meta" and attributes.get("content") == "noindex":
            self.is_searched = False
        if tag in HEADINGS:
            self.sections.append({"href": f"{self.href}#{attributes['id']}", "title": "", "summary": ""})
            self.field = "title"

    def handle_endtag(self, tag):
        if tag in HEADINGS:
            self.field = "summary"
        elif tag == "article":
            self.field = None

    def handle_data(self, data):
        if self.field:
            self.sections[-1][self.field] += data


site = Path(sys.argv[1])
index = {}
for file in sorted(site.rglob("*.html")):
    page = Page(file.relative_to(site).as_posix())
    page.feed(file.read_text())
    for section in page.sections[1:]:
        section["title"] += f" – {page.sections[0]['title']}"
    for section in page.sections:
        section["summary"] = " ".join(section["summary"].split())
        if page.is_searched and section["summary"]:
            index[section["href"]] = section
(site / "index.json").write_text(json.dumps(index))
