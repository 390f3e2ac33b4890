"""Sphinx's settings for the manual's site, which `make docs` builds from the repository's root.

The pages are plain Markdown that also reads well without the site. The navigation follows the
tables of docs/README.md, so a new page needs only a link there.
"""

import posixpath
import re
import shutil
import subprocess
from pathlib import Path

from sphinx.application import Sphinx

ROOT = Path(__file__).resolve().parents[2]
LINK = re.compile(r"\[([^\]\n]+)\]\(([\w./-]+)\)")

project = "Outcry"
extensions = ["myst_parser"]
root_doc = "README"
include_patterns = ["*.md", "docs/**.md", "tests/released/README.md", "web/protocol/README.md"]
exclude_patterns = [".*", "build", "devnet-state", "**/node_modules", "docs/errors.md"]
highlight_language = "text"
smartquotes = False  # they would turn the hyphens of --option into a dash
suppress_warnings = ["misc.highlighting_failure"]  # examples leave parts out with "…"
myst_enable_extensions = ["html_image"]
myst_heading_anchors = 4

html_theme = "furo"
html_title = "Outcry manual"
html_static_path = ["manual.css"]
html_css_files = ["manual.css"]
html_search_scorer = str(Path(__file__).with_name("scorer.js"))
html_copy_source = False
html_show_copyright = False
html_use_index = False


def navigation() -> str:
    """Return a hidden table of contents for each section of docs/README.md that lists pages."""
    trees = ["docs/README"]
    for section in (ROOT / "docs/README.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        caption = section.partition("\n")[0]
        pages = [posixpath.normpath(f"docs/{target}") for _, target in LINK.findall(section)]
        if pages:
            trees.append("\n".join([f":caption: {caption}", "", *pages]))
    return "".join(f"\n```{{toctree}}\n:hidden:\n{tree}\n```\n" for tree in trees)


def expand_folder_link(link: re.Match[str], base: Path) -> str:
    """Replace a link to a folder with links to its files, because a site cannot list a folder."""
    text, target = link.groups()
    folder = base / target
    if not folder.is_dir():
        return link[0]
    # Only files under version control: an operator may keep a passphrase beside them.
    listed = subprocess.run(["git", "ls-files"], cwd=folder, capture_output=True, check=False)
    names = [name for name in listed.stdout.decode().split() if not name.endswith("__init__.py")]
    links = ", ".join(f"[{name}]({target}/{name})" for name in names)
    return f"{text} ({links})" if links else text


def adapt_page(app: Sphinx, name: str, source: list[str]) -> None:
    """Prepare a page's Markdown for the site."""
    source[0] = LINK.sub(lambda link: expand_folder_link(link, (ROOT / name).parent), source[0])
    if name == root_doc:
        app.env.note_dependency(ROOT / "docs/README.md")
        source[0] += navigation()


def write_index(app: Sphinx, error: Exception | None) -> None:
    """Copy the first page to the name under which web servers look for it."""
    if error is None:
        shutil.copy(app.outdir / f"{root_doc}.html", app.outdir / "index.html")


def setup(app: Sphinx) -> None:
    app.connect("source-read", adapt_page)
    app.connect("build-finished", write_index)
