"""The bytes that a browser loads before it shows the trading view.

Run `python -m tests.page.loading.weight [FOLDER]` for a built page.
"""

import gzip
import re
import sys
from pathlib import Path

PAGE = Path(__file__).parents[3] / "node" / "page"


def first_files(page: Path = PAGE) -> list[bytes]:
    """The content of index.html, of the files that it links, and of their static imports."""
    index = (page / "index.html").read_text()
    names = re.findall(r'(?:href|src)="([\w-]+\.(?:js|css))"', index)
    for name in names:
        imported = re.findall(r'(?:from|import)"\./([\w-]+\.js)"', (page / name).read_text())
        names.extend(set(imported) - set(names))
    return [(page / name).read_bytes() for name in ("index.html", *names)]


def weight(page: Path = PAGE) -> tuple[int, int]:
    """The size of these files in bytes: plain, and gzipped."""
    files = first_files(page)
    return sum(map(len, files)), sum(len(gzip.compress(file)) for file in files)


if __name__ == "__main__":
    plain, gzipped = weight(*map(Path, sys.argv[1:]))
    sys.stdout.write(f"{plain:,} bytes, {gzipped:,} gzipped\n")
