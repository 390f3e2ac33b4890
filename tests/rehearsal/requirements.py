"""What a machine needs for the rehearsal."""

import os
import shutil
import subprocess

from outcry.settlement.anvil import find_anvil
from tests.rehearsal import manual
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.sandbox import PRIVATE_FILES, SYSTEM_PATH

DEBIAN_PACKAGES = {
    "git": "git",
    "ip": "iproute2",
    "nft": "nftables",
    "nginx": "nginx",
    "nsenter": "util-linux",
    "openssl": "openssl",
    "runuser": "util-linux",
    "setpriv": "util-linux",
    "systemd-analyze": "systemd",
    "unshare": "util-linux",
    "useradd": "passwd",
}
_KERNEL_PROBE = """
ip link add name probe type bridge
ip link add name left type veth peer name right
nft 'add table probe; add chain probe out { type nat hook postrouting priority 100; masquerade; }'
"""


def unmet_requirement() -> str:
    """Return why the rehearsal cannot run here, with the next step; empty if it can."""
    if os.geteuid() != 0:
        return "it creates network namespaces, which needs root; repeat the command with sudo"
    if missing := _missing_packages():
        return f"programs are missing; run: apt-get install {' '.join(missing)}"
    if find_anvil(ROOT) is None:
        return "anvil is missing; run: make setup-extras"
    probe = subprocess.run(
        [
            "unshare",
            "--net",
            "--mount",
            "bash",
            "-ec",
            PRIVATE_FILES + _KERNEL_PROBE,
            "probe",
            "/run",
        ],
        env={"PATH": SYSTEM_PATH},
        capture_output=True,
        text=True,
        check=False,
    )
    if probe.returncode != 0:
        return (
            f"it needs namespaces, overlay mounts, bridges and NAT ({probe.stderr.strip()}); "
            "use a virtual machine or a privileged container"
        )
    return ""


def _missing_packages() -> list[str]:
    missing = {
        package
        for program, package in DEBIAN_PACKAGES.items()
        if shutil.which(program, path=SYSTEM_PATH) is None
    }
    if shutil.which("dpkg-query"):
        query = ["dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n"]
        states = subprocess.check_output(query, text=True).splitlines()
        wanted = [word for word in manual.SYSTEM_PACKAGES.text().split()[2:] if word[0] != "-"]
        missing |= {package for package in wanted if f"{package} installed" not in states}
    return sorted(missing)
