"""The program that checks one presentation, so that a panic or an endless loop ends only itself.

It reads the presentation, request, schemas and definitions as a JSON list. Its last word is the
verdict: none if the library does not load, and "invalid" if the check ends in any other way.
"""

import json
import resource
import sys
from typing import Final

CPU_S_MAX: Final = 10  # then the kernel ends it, even if its node is gone


def main() -> None:
    """Check the presentation on standard input."""
    resource.setrlimit(resource.RLIMIT_CPU, (CPU_S_MAX, CPU_S_MAX))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    import anoncreds

    anoncreds.library_version()
    sys.stdout.write("invalid\n")
    sys.stdout.flush()
    presentation, *question = json.load(sys.stdin)
    if anoncreds.Presentation.load(presentation).verify(*question):
        sys.stdout.write("valid\n")


if __name__ == "__main__":
    main()
