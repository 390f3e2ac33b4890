"""Import this to run the sources of `outcry` in this process, even where they are compiled.

Compiled code calls its own functions directly, and does not notice if a test replaces one of them.
Other processes, which a test starts, run what `make setup` has left, as users do. With
OUTCRY_TEST_COMPILED=1 this process does, too.
"""

import os
import sys

from outcry.primitives.compiled import LIBRARY, CompiledFinder

if not os.environ.get("OUTCRY_TEST_COMPILED"):
    assert LIBRARY not in sys.modules, "import this before anything of outcry that is compiled"
    sys.meta_path[:] = [one for one in sys.meta_path if not isinstance(one, CompiledFinder)]
