"""Runs a node as a systemd service of the present user, which needs no root."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Final

from outcry.cli.output import say, warn
from outcry.features.staking.cli.setup.faults import ServiceUnavailable
from outcry.features.staking.cli.shared import NodeFiles
from outcry.node.exits import STAYS_DOWN
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.primitives.runtime.durable import replace_file

COMMAND_S_MAX: Final = 60  # a slower systemctl fails with E994

_UNIT: Final = """\
# Written by outcry validator setup.
[Unit]
Description=Outcry validator
StartLimitIntervalSec=0

[Service]
Environment={passphrase}
ExecStart=:{python} -m outcry.cli.main node run --config {config}
Restart=always
RestartSec=5
RestartPreventExitStatus={stays_down}
TimeoutStopSec=30
LimitNOFILE=65536
NoNewPrivileges=yes
UMask=0077

[Install]
WantedBy=default.target
"""


def start_service(files: NodeFiles) -> None:
    """Install and start a node's unit, also for each later boot. Errors: `ServiceUnavailable`."""
    _run("systemctl", "--user", "show-environment")  # without systemd, store no passphrase
    name, config = f"outcry-{files.config.node.name}", _quoted(files.path.resolve())
    home = Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config")
    unit, secret = home / "systemd/user" / f"{name}.service", home / "outcry" / f"{name}.passphrase"
    if unit.exists() and config not in unit.read_text():
        raise ServiceUnavailable(f"{unit} runs another node")
    for folder in unit.parent, secret.parent:
        folder.mkdir(parents=True, exist_ok=True)
    replace_file(secret, f"{files.given}\n".encode(), mode=0o600)
    if not unit.exists():
        text = _UNIT.format(
            passphrase=_quoted(f"{PASSPHRASE_VARIABLE}_FILE={secret}"),
            python=_quoted(sys.executable),
            config=config,
            stays_down=" ".join(str(int(code)) for code in sorted(STAYS_DOWN)),
        )
        replace_file(unit, text.encode(), mode=0o644)
    try:
        _run("loginctl", "--no-ask-password", "enable-linger")
    except ServiceUnavailable:
        warn(["the node will stop when you log out; run: sudo loginctl enable-linger $USER"])
    _run("systemctl", "--user", "daemon-reload")
    _run("systemctl", "--user", "enable", "--now", name)
    say(f"started the node with the passphrase in {secret}; its log: journalctl --user -u {name}")


def _quoted(word: Path | str) -> str:
    """One word in a unit, whose escapes are those of JSON, and where % begins a specifier."""
    return json.dumps(str(word), ensure_ascii=False).replace("%", "%%")


def _run(*command: str) -> None:
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=COMMAND_S_MAX)
    except (OSError, subprocess.TimeoutExpired):
        raise ServiceUnavailable(f"{command[0]} is not installed, or does not answer") from None
    if done.returncode:
        reason = done.stderr.strip().partition("\n")[0].replace(";", ",")
        raise ServiceUnavailable(f"{' '.join(command)} has failed ({reason})")
