"""The seed of this run of the tests."""

import os

VARIABLE = "OUTCRY_TEST_SEED"
DEFAULT_SEED = "0"
SEED = os.environ.get(VARIABLE) or DEFAULT_SEED
