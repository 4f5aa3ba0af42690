"""index.py SITE: replaces DocFX's search index by the list of sections that search/section-index.js reads.

It fails if a page would load a file from another host.
"""
import json
import re
import sys
from collections import defaultdict
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import urljoin

HEADINGS = ("h1", "h2", "h3")
PASSAGES = ("p", "li", "tr", "pre")
TASKS = "docs/start/tasks.html"
# These describe earlier releases, only link to other pages, or are for contributors.
UNSEARCHED = ("CHANGELOG.html", "docs/README.html", TASKS, "ARCHITECTURE.html", "CONTRIBUTING.html",
              "docs/contributing/", "docs/decisions.html", "docs/simulator.html")
# A guide has the weight 1. These pages mention many subjects in passing, or explain none.
WEIGHTS = {"docs/reference/": 0.85, "docs/migrate/haproxy": 0.75, "docs/migrate/keepalived": 0.85, "docs/operations/problems": 0.8,
           "docs/figures": 0.8, "README": 0.85, "SECURITY": 0.85}


class Page(HTMLParser):
    def __init__(self, href):
        super().__init__()
        self.href = href
        self.sections = []
        self.links = []
        self.is_searched = not href.startswith(UNSEARCHED)
        self.open_tags = set()

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        loaded = attributes.get("href" if tag == "link" else "src") or ""
        if re.match(r"(https?:)?//", loaded):
            sys.exit(f"{self.href} loads {loaded} from another host; add the file to docs instead")
        if tag == "meta" and attributes.get("content") == "noindex":
            self.is_searched = False
        self.open_tags.add(tag)
        if tag in HEADINGS:
            self.sections.append({"href": f"{self.href}#{attributes['id']}", "heading": "", "passages": [""]})
        elif tag in PASSAGES and self.sections:
            self.sections[-1]["passages"].append("")
        elif tag == "a":
            self.links.append({"target": urljoin(self.href, attributes.get("href")), "text": ""})

    def handle_endtag(self, tag):
        self.open_tags.discard(tag)

    def handle_data(self, data):
        if "article" not in self.open_tags or not self.sections:
            return
        if self.open_tags.intersection(HEADINGS):
            self.sections[-1]["heading"] += data
        else:
            self.sections[-1]["passages"][-1] += data
        if "a" in self.open_tags:
            self.links[-1]["text"] += data


def list_sections(page, links, tasks):
    """The texts of the links to a section are further names for it. A link to a heading without text counts for the next section."""
    title = page.sections[0]["heading"]
    weight = next((weight for prefix, weight in WEIGHTS.items() if page.href.startswith(prefix)), 1)
    targets = [page.href]
    for section in page.sections:
        targets.append(section["href"])
        # Each key of the reference links to its guide, whose title would otherwise match all of them.
        passages = [" ".join(text.split()) for text in section["passages"] if text.strip() and not text.startswith("Guide: ")]
        if passages:
            yield {**section, "passages": passages, "page": title, "weight": weight,
                   "links": ", ".join(sorted({text for target in targets for text in links[target]} - {title})),
                   "tasks": [text for target in targets for text in tasks[target]]}
            targets = []


site = Path(sys.argv[1])
pages = []
links, tasks = defaultdict(list), defaultdict(list)
for file in sorted(site.rglob("*.html")):
    page = Page(file.relative_to(site).as_posix())
    page.feed(file.read_text())
    for link in page.links:
        (tasks if page.href == TASKS else links)[link["target"]].append(link["text"])
    if page.is_searched and page.sections:
        pages.append(page)
(site / "index.json").write_text(json.dumps([section for page in pages for section in list_sections(page, links, tasks)]))
