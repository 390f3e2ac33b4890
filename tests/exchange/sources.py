"""The source files of the state machine: the exchange, and the types and rules of all features."""

from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[2] / "outcry"
PATTERNS = (
    "exchange/**/*.py",
    *(f"features/*/{part}{rest}.py" for part in ("types", "rules") for rest in ("", "/*")),
)
FILES = {str(path.relative_to(PACKAGE)): path for each in PATTERNS for path in PACKAGE.glob(each)}
