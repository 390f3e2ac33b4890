"""The processor time that tests have used."""

import os
from contextlib import suppress

import psutil


def processor_s(is_with_programs):
    """Of this process and its children. A browser counts only while it is open, because its
    processes outlive their parent."""
    total = sum(os.times()[:4])
    for child in psutil.Process().children(recursive=True) if is_with_programs else ():
        with suppress(psutil.Error):
            total += sum(child.cpu_times()[:4])
    return total
