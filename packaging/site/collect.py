"""collect.py FOLDER: copies the manual there for DocFX, and derives the sidebar from its index. Run it in the repository's root."""
import json
import os
import re
import shutil
import sys
from pathlib import Path

LINK = re.compile(r"\[([^\]]*)\]\(([^):#\s]+)\)")
IMAGES = (".png", ".svg")
LANGUAGES = {".conf": "hocon", ".json": "json", ".yml": "yaml", ".yaml": "yaml"}
output = Path(sys.argv[1])


def destination(path):
    (output / path).parent.mkdir(parents=True, exist_ok=True)
    return output / path


def link_to_listing(page, link):
    """A browser would download a linked file such as hocon/mail.conf, so that gets a page of its own."""
    target = Path(os.path.normpath(page.parent / link[2]))
    if target.suffix in (".md", *IMAGES) or not target.is_file():
        return link[0]
    language = LANGUAGES.get(target.suffix, "text")
    destination(f"{target}.md").write_text(f"---\n_noindex: true\n---\n# {target}\n\n````{language}\n{target.read_text()}````\n")
    return f"[{link[1]}]({link[2]}.md)"


def sidebar_entry(name, href):
    entry = {"name": name, "href": href}
    if href == "reference/configuration.md":
        entry["items"] = [sidebar_entry(block, f"reference/{page}") for block, page in LINK.findall(Path("docs", href).read_text())]
    return entry


for path in [*Path().glob("*.md"), *Path("docs").rglob("*")]:
    if path.suffix == ".md":
        destination(path).write_text(LINK.sub(lambda link: link_to_listing(path, link), path.read_text()))
    elif path.suffix in IMAGES:
        shutil.copy(path, destination(path))

sidebar = [sidebar_entry("Overview", "../README.md"), sidebar_entry("All pages", "README.md")]
for section in Path("docs/README.md").read_text().split("\n## ")[1:]:
    sidebar.append({"name": section.splitlines()[0], "items": [sidebar_entry(*link) for link in LINK.findall(section)]})
# JSON is valid YAML.
destination("docs/toc.yml").write_text(json.dumps(sidebar, indent=2))
