"""Compile Python modules in the current folder with mypyc; part of scripts/compile.

    python compile_here.py OUT LIBRARY outcry/exchange/matching/engine.py ...

OUT gets the file LIBRARY with all the code, and a small one for each module, with its full name.
mypyc writes one C file for each module. The C compiler works on as many of them as there are
processors, and leaves out those that have not changed since the last time.
"""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from importlib.machinery import EXTENSION_SUFFIXES

from mypyc.build import mypycify
from setuptools import Extension  # brings distutils, which Python 3.12 lacks

from distutils import ccompiler, sysconfig  # isort: skip


def compile_modules(out: str, library: str, modules: list[str]) -> None:
    """Write the library, and the modules that load it, to the folder `out`."""
    extensions = mypycify(
        modules,
        opt_level="2",
        debug_level="0",
        multi_file=True,
        group_name=library.removesuffix("__mypyc"),
    )
    compiler = ccompiler.new_compiler()
    sysconfig.customize_compiler(compiler)

    def compile_one(extension: Extension, source: str) -> str:
        (target,) = compiler.object_filenames([source])
        if _is_older(target, [source, *extension.depends]):
            compiler.compile(
                [source],
                include_dirs=[*extension.include_dirs, sysconfig.get_python_inc()],
                extra_postargs=extension.extra_compile_args,
            )
        return target

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        parts = {
            extension.name: [
                pool.submit(compile_one, extension, path) for path in extension.sources
            ]
            for extension in extensions
        }
        for name, objects in parts.items():
            file = os.path.join(out, name + EXTENSION_SUFFIXES[0])
            compiler.link_shared_object([part.result() for part in objects], file)


def _is_older(target: str, sources: list[str]) -> bool:
    if not os.path.exists(target):
        return True
    made = os.stat(target).st_mtime
    return any(os.stat(source).st_mtime > made for source in sources)


if __name__ == "__main__":
    compile_modules(sys.argv[1], sys.argv[2], sys.argv[3:])
