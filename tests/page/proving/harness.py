"""The prover alone in a page, which is served with the trading page's content policy."""

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from pathlib import Path

from playwright.sync_api import BrowserContext, Page

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes.claims import TransactionClaim
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import Loan, TransactionSecrets
from tests.page.browser import served

SCRIPT = Path(__file__).resolve().parents[3] / "scripts" / "page"
PROVE = "async text => hex(await proveTransaction(keys, ...scene(text)))"


def node(*arguments: str | Path) -> str:
    """What Node.js prints, in `web`."""
    return subprocess.check_output([sys.executable, SCRIPT, "node", *arguments], text=True)


@contextmanager
def prover_page(context: BrowserContext, folder: Path) -> Iterator[Page]:
    """A page with the names of web/protocol/test/proving/globals.ts, and the development `keys`.

    `file(name)` gives the bytes of a file in the folder.
    """
    node("protocol/test/proving/bundle.ts", folder)
    (folder / "index.html").write_text("<!doctype html>")
    (folder / "keys").write_bytes(ProvingKeys.development().to_bytes())
    with served(folder, []) as url, context.new_page() as page:
        page.goto(url)
        page.evaluate("""async () => {
            await import("/globals.js");
            const plain = { headers: { range: "bytes=0-" } }; // so no time goes into gzip
            window.file = async name => (await fetch(name, plain)).bytes();
            window.keys = await file("keys");
        }""")
        yield page


def scene_text(claim: TransactionClaim, secrets: TransactionSecrets) -> str:
    """JSON of the secrets and of the claim's inputs that do not follow from them."""
    lent, debt = (each - ORDER * (each > ORDER // 2) for each in (claim.lent, claim.debt))
    loan = Loan(claim.gains, lent, debt, claim.limit, claim[-8:-4], claim[-4:])
    terms = {name: getattr(claim, name) for name in ("root", "token", "out", "context")}
    text = json.dumps({"secrets": asdict(secrets), "terms": terms | {"loan": asdict(loan)}})
    return json.dumps(json.loads(text, parse_int=str))
