"""Limits and defaults in docs/operations/moderation.md."""

from outcry.features.moderation.rules import declines, reports
from outcry.features.moderation.types import REPORT_REMARK_CHARS_MAX, TERMS_BYTES_MAX
from outcry.node.files.deny_list import DENY_LIST_BYTES_MAX, RELOAD_S

FIGURES = [
    f"looks at the file every {RELOAD_S} s",
    f"can have up to {DENY_LIST_BYTES_MAX >> 20} MiB",
    f"can decline a {declines.SHARE_PARTS}th of its share",
    f"{declines.DECLINED_FILES_MIN} files, until they have {declines.DECLINED_BYTES_MIN >> 20} MiB",
    f"a remark of up to {REPORT_REMARK_CHARS_MAX} characters",
    f"ends after {reports.REPORT_MS // 86_400_000} days",
    f"an owner has {reports.OWNER_REPORTS_MAX} reports",
    f"a listing has {reports.LISTING_REPORTS_MAX} reports",
    f"the network has {reports.REPORTS_MAX:,} reports",
    f"plain text of up to {TERMS_BYTES_MAX:,} bytes",
]
