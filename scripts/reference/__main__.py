"""Write the pages that the arguments name, or all of them."""

import os
import sys

from scripts.reference import FOLDER, NAMES, generate

os.environ["OUTCRY_PURE"] = "1"  # compiled classes have lost their docstrings
if unknown := set(sys.argv[1:]) - set(NAMES):
    sys.exit(f"there is no page {min(unknown)}; choose from {', '.join(NAMES)}")
for name in sys.argv[1:] or NAMES:
    (FOLDER / f"{name}.md").write_text(generate(name), encoding="utf-8")
