"""The checks of `outcry doctor` that the installation has all its parts.

This imports no package of a node, so that it can report those that are missing.
"""

import os
import platform
from collections.abc import Iterator
from importlib import metadata

from packaging.requirements import Requirement

from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.node.api.page import installed_page
from outcry.primitives import batching, compiled
from outcry.primitives.bn254 import kernel
from outcry.primitives.runtime.installing import install_advice

CHECK = "install"


def check_installation() -> list[Finding]:
    """A warning for each part that is missing, or one finding that nothing is."""
    parts = f"Python {platform.python_version()}, all packages, compiled modules, kernel and page"
    return [*_check_packages(), *_check_compiled_code(), *_check_page()] or [ok(CHECK, parts)]


def _check_packages() -> Iterator[Finding]:
    try:
        requirements = [Requirement(line) for line in metadata.requires("outcry") or []]
    except metadata.PackageNotFoundError:
        yield warn(CHECK, "Outcry runs from a folder that was not installed", _repair())
        return
    missing = []
    for wanted in requirements:
        if wanted.marker is not None and not wanted.marker.evaluate({"extra": ""}):
            continue
        try:
            version = metadata.version(wanted.name)
        except metadata.PackageNotFoundError:
            missing.append(wanted.name)
            continue
        if not wanted.specifier.contains(version, prereleases=True):
            what = f"{wanted.name} has version {version}, but Outcry needs {wanted.specifier}"
            yield warn(CHECK, what, _repair())
    if missing:
        yield warn(CHECK, f"packages of a node are missing: {', '.join(missing)}", _repair())


def _check_compiled_code() -> Iterator[Finding]:
    advice = f"{_repair()}; it needs a C compiler (apt-get install build-essential python3-dev)"
    try:
        kernel.library()
    except kernel.KernelMissing:
        yield warn(CHECK, "the kernel is missing, so private payments do not work", advice)
    if os.environ.get(compiled.SWITCH):
        what = f"{compiled.SWITCH} turns compiled code off, so the node is slower"
        yield warn(CHECK, what, f"unset {compiled.SWITCH}")
        return
    finder = compiled.CompiledFinder(compiled.PACKAGE)
    if not all(finder.find_spec(name, None) for name in (compiled.LIBRARY, *compiled.MODULES)):
        what = "the compiled modules are missing or outdated, so matching is slower"
        yield warn(CHECK, what, advice)
    if batching.library() is None:
        what = "the batching library is missing, so checking signatures is slower"
        yield warn(CHECK, what, advice)


def _check_page() -> Iterator[Finding]:
    if not installed_page().files:
        yield warn(CHECK, "the trading page is missing", f"{_repair()}; it needs the npm registry")


def _repair() -> str:
    is_checkout = (compiled.PACKAGE / "node").is_symlink()
    return "run make setup" if is_checkout else install_advice()
