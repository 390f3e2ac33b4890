"""`outcry signer`: a validator's consensus key on a machine of its own."""

import stat
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.faults import NodeExists
from outcry.cli.operating.init import LIGHT_SCRYPT_N, LISTEN_PATTERN, LightOption
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption, passphrase
from outcry.cli.output import explain, print_json, progress

if TYPE_CHECKING:
    from outcry.node.config import Config
    from outcry.node.keys import NodeKeys

KEYSTORE_NAME = "consensus.json"
SECRET_NAME = "signer.secret"
JOURNAL_NAME = "signer.db"
LISTEN_DEFAULT = "127.0.0.1:9100"
_WEB3SIGNER_KEY = """\
type: "file-raw"
keyType: "SECP256K1"
privateKey: "0x{}"
"""

app = App(
    help="Keep a validator's consensus key on a separate machine.",
    no_args_is_help=True,
    epilog="Example: outcry signer split --config node.toml --output safe --address 10.0.0.2:9100",
)

SecretOption = Annotated[
    Path, typer.Option("--secret", metavar="FILE", help="The secret that signer and node share.")
]


def _checked(listen: str) -> str:
    if not LISTEN_PATTERN.fullmatch(listen):
        raise typer.BadParameter(f"{listen[:80]!r} is not HOST:PORT, such as 10.0.0.2:9100")
    return listen


@app.command(
    "split",
    epilog="Example: outcry signer split --config node.toml --output safe --address 10.0.0.2:9100",
)
def split(
    config: ConfigOption,
    to: Annotated[
        Path,
        typer.Option("--output", metavar="DIR", help="Directory for the signer's files."),
    ],
    address: Annotated[
        str,
        typer.Option(
            "--address",
            metavar="HOST:PORT",
            callback=_checked,
            help="Address at which the node will reach the signer.",
        ),
    ] = LISTEN_DEFAULT,
    evm_key: Annotated[
        Path | None,
        typer.Option(
            "--evm-key",
            metavar="FILE",
            help="Also move the EVM key, to this key file for Web3Signer.",
        ),
    ] = None,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Move the consensus key of a stopped node to a directory for a signer on another machine.

    The directory also gets a secret by which signer and node recognize each other. The key keeps
    its passphrase, and the node's configuration names the signer. Move the directory to the
    signer's machine, and leave no copy here.
    """
    from outcry.node.config import load_config
    from outcry.primitives.text.text_files import parse_toml, to_text

    node = load_config(config)
    made = [to / KEYSTORE_NAME, to / SECRET_NAME, config.parent / SECRET_NAME]
    for path in (*made, *([evm_key] if evm_key else [])):
        if path.exists():
            raise NodeExists(path, "--output")
    if "signer" in parse_toml(to_text(config.read_bytes())):
        raise typer.BadParameter(f"{config} already has a section [signer]; remove it first")
    _check_stopped(node)
    given = passphrase(of="the node's keys")
    with progress("encrypting the keys"):
        keys = _split_keys(node, to, evm_key, given, light=light)
    _introduce(config, node, to, address)
    public = "0x" + keys.signing().public.hex()
    if as_json:
        print_json({"consensus": public, "directory": str(to)})
    else:
        typer.echo(f"moved the consensus key {public} to {to}")
    typer.echo(
        f"next: move {to} to the signer's machine{_missing(to)}. Run, there and in that "
        f"directory: outcry signer run --listen {address}",
        err=True,
    )
    if evm_key is not None:
        from outcry.primitives.secp256k1 import checksum_address

        typer.echo(
            f"next: move {evm_key} to the key files of Web3Signer, and set in [evm] of {config}: "
            f'signer = "http://HOST:PORT" and '
            f'address = "{checksum_address(keys.evm_address())}"',
            err=True,
        )


def _missing(to: Path) -> str:
    """What `to` still lacks: a new validator may have no genesis yet."""
    return "" if (to / "genesis.json").exists() else ", with the network's genesis.json in it"


def _split_keys(
    node: "Config", to: Path, evm_key: Path | None, given: str, *, light: bool
) -> "NodeKeys":
    """Write each secret to its new place before the keystore loses it; all keys as before."""
    from outcry.node.keys import SCRYPT_N, load_keys, split_keys
    from outcry.primitives.runtime.durable import replace_file

    keystore = node.path(node.node.keystore)
    if evm_key is not None:
        text = _WEB3SIGNER_KEY.format(load_keys(keystore, given).evm_key().secret.hex())
        replace_file(evm_key, text.encode(), mode=0o600)
    to.mkdir(parents=True, exist_ok=True, mode=0o700)
    scrypt_n = LIGHT_SCRYPT_N if light else SCRYPT_N
    moved = to / KEYSTORE_NAME
    return split_keys(keystore, given, moved, evm=evm_key is not None, scrypt_n=scrypt_n)


def _introduce(config: Path, node: "Config", to: Path, address: str) -> None:
    """Write what node and signer need to recognize each other."""
    import tomlkit

    from outcry.node.signing.channel import write_secret
    from outcry.primitives.runtime.durable import replace_file
    from outcry.primitives.text.text_files import decoded

    genesis, secret = node.path(node.node.genesis), config.parent / SECRET_NAME
    if genesis.exists():
        replace_file(to / "genesis.json", genesis.read_bytes())
    write_secret(secret)
    replace_file(to / SECRET_NAME, secret.read_bytes(), mode=0o600)
    section = "\n" + tomlkit.dumps({"signer": {"address": address, "secret": SECRET_NAME}})
    mode = stat.S_IMODE(config.stat().st_mode)
    replace_file(config, (decoded(config.read_bytes()) + section).encode(), mode=mode)


def _check_stopped(config: "Config") -> None:
    """Refuse if the node runs, with the key in its memory. Errors: `JournalInUse`."""
    from outcry.node.opening import JOURNAL_NAME
    from outcry.primitives.runtime.locking import FileLock
    from outcry.storage.faults import JournalInUse

    journal = config.path(config.node.data) / JOURNAL_NAME
    if journal.exists():
        FileLock(journal, JournalInUse).release()


@app.command("run", epilog="Example: outcry signer run --listen 10.0.0.2:9100")
def run(
    keystore: Annotated[
        Path,
        typer.Option("--keystore", metavar="FILE", help="The keystore with the consensus key."),
    ] = Path(KEYSTORE_NAME),
    genesis: Annotated[
        Path, typer.Option("--genesis", metavar="FILE", help="The network's genesis.")
    ] = Path("genesis.json"),
    secret: SecretOption = Path(SECRET_NAME),
    journal: Annotated[
        Path,
        typer.Option(
            "--journal",
            metavar="FILE",
            help="The record of what was signed. Never copy or restore it.",
        ),
    ] = Path(JOURNAL_NAME),
    listen: Annotated[
        str,
        typer.Option(
            "--listen",
            metavar="HOST:PORT",
            callback=_checked,
            help="Address to listen on for the node.",
        ),
    ] = LISTEN_DEFAULT,
) -> None:
    """Start a signer: it signs for a validator's node until Ctrl-C or SIGTERM, once for each slot.

    The keystore's passphrase is read from OUTCRY_PASSPHRASE, a file or a credential, or asked for.
    After exit codes 2 and 6, remove the cause before you start it again, as with outcry node run.
    """
    given = passphrase(of="the consensus key")

    from outcry.node.exits import run_to_end
    from outcry.node.signing.process import SignerFiles, run_signer

    files = SignerFiles(keystore, genesis, secret, journal)
    ended = run_to_end(
        lambda: run_signer(files, listen, given),
        lambda fault: typer.echo(explain(fault), err=True),
    )
    raise typer.Exit(ended)


@app.command("status", epilog="Example: outcry signer status --config eve/node.toml")
def status(
    config: Annotated[
        Path | None,
        typer.Option("--config", metavar="FILE", help="The node's configuration, node.toml."),
    ] = None,
    address: Annotated[
        str,
        typer.Option(
            "--address", metavar="HOST:PORT", callback=_checked, help="The signer's address."
        ),
    ] = LISTEN_DEFAULT,
    secret: SecretOption = Path(SECRET_NAME),
    as_json: JsonOption = False,
) -> None:
    """Show which key a signer has, and what it has signed since it started.

    Give --config, which names the signer, or else --address and --secret.
    """
    from outcry.node.config import load_config, split_listen
    from outcry.node.signing.channel import read_secret
    from outcry.node.signing.remote import look

    if config is not None:
        node = load_config(config)
        if not node.signer.address:
            raise typer.BadParameter(f"{config} names no signer: the node's keystore has the key")
        address, secret = node.signer.address, node.path(node.signer.secret)
    found = look(split_listen(address), read_secret(secret))
    result = {
        "consensus": "0x" + found.public.hex(),
        "network": "0x" + found.network.hex(),
        "signed": found.signed,
        "refused": found.closed,
        "opens": found.opens,
        "waits": found.waits,
    }
    if as_json:
        print_json(result)
        return
    signed = ", ".join(f"{kind} {count}" for kind, count in sorted(found.signed.items()))
    state = "signs"
    if found.waits:
        state = "waits for its node to name the current epoch, and signs from the next one on"
    elif found.opens:
        state = f"signs from epoch {found.opens} on"
    lines = {
        "signer": f"{address}, {state}",
        "consensus": result["consensus"],
        "network": result["network"],
        "signed": signed or "nothing since it started",
        "refused": f"{found.closed} contradictory requests for one slot",
    }
    for name, value in lines.items():
        typer.echo(f"{name:<10} {value}")
