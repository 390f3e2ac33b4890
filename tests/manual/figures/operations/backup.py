"""The limits on docs/operations/backup.md."""

from outcry.cli.operating.restart import VALID_S_MAX

FIGURES = [f"up to {VALID_S_MAX // 3_600} hours"]
