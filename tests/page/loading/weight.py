"""The bytes that a browser loads before it shows the trading view, and in the background.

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


def prefetched_files(page: Path = PAGE) -> list[bytes]:
    """The content of the files that follow in the background, if no large area was ever used."""
    index = (page / "index.html").read_text()
    [names] = re.findall(r'name="later" (?:data-area="" )?content="(.*?)"', index)
    return [(page / name).read_bytes() for name in names.split()]


def weight(files: list[bytes]) -> tuple[int, int]:
    """The size of files in bytes: plain, and gzipped."""
    return sum(map(len, files)), sum(len(gzip.compress(file)) for file in files)


if __name__ == "__main__":
    folder = Path(sys.argv[1]) if sys.argv[1:] else PAGE
    first = first_files(folder)
    for name, files in ("first view", first), ("with prefetch", first + prefetched_files(folder)):
        plain, gzipped = weight(files)
        sys.stdout.write(f"{name}: {plain:,} bytes, {gzipped:,} gzipped\n")
