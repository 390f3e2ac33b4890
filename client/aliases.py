"""Names that earlier releases exported, and that programs may still import."""

from outcry.primitives import lazy_exports


def as_written(room: str) -> lazy_exports.ModuleHooks:
    """The former name of `lazy_exports.as_imported`, which 0.2.0 exported by accident."""
    return lazy_exports.as_imported(room)
