"""What Python writes for web/protocol: pinned test vectors, and current types of answers."""

import hashlib
import json
import runpy
from pathlib import Path

import pytest
from eth_account import Account
from eth_account.messages import encode_typed_data

from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.scopes import Scope
from outcry.features.loans.rules import Loans
from outcry.features.loans.types.actions import Bid, Deal
from outcry.features.notes.rules import Notes
from outcry.features.notes.types.actions import Spend
from tests.page import vector_files, vectors
from tests.page.crosschain import vectors as swap_vectors
from tests.page.notes import vectors as note_vectors
from tests.page.shop import vectors as shop_vectors
from tests.page.states import vectors as state_vectors

VIEWS = Path(__file__).resolve().parents[2] / "scripts" / "views.py"
DIGESTS = Path(__file__).with_name("vector_digests.json")


@pytest.mark.parametrize("file", vector_files.FILES)
def test_the_vectors_are_those_that_were_published(file):
    """A new vector gets a line in `DIGESTS`. If an old line differs, a format may have changed."""
    parts = json.loads(json.dumps(vector_files.FILES[file]()))
    parts |= {f"actions.{name}": action for name, action in parts.pop("actions", {}).items()}
    assert {
        name: hashlib.sha256(json.dumps(part, sort_keys=True).encode()).hexdigest()[:16]
        for name, part in parts.items()
    } == json.loads(DIGESTS.read_text())[file]


def test_another_implementation_of_typed_data_signs_the_withdrawal_alike():
    vector = vectors.withdrawal(vectors.geneses()[0])
    message = encode_typed_data(full_message=vector["typed"])
    signed = Account.sign_message(message, vectors.OWNER_SECRET)
    assert signed.message_hash.to_0x_hex() == vector["digest"]
    assert signed.signature.to_0x_hex() == vector["signature"]


def test_every_action_but_those_of_validators_and_of_private_payments_has_a_vector():
    wanted = {kind for kind in FEATURE_OF if kind.scope != Scope.STAKE} - {
        *Notes.actions,
        *Loans.actions,
    }
    wanted |= set(map(type, vectors.STAKE_ACTIONS.values()))
    private = *note_vectors.ACTIONS, *note_vectors.story().actions
    found = *vectors.ACTIONS.values(), *shop_vectors.ACTIONS, *swap_vectors.ACTIONS, *private
    assert set(map(type, found + state_vectors.ACTIONS)) == wanted | {Bid, Spend, Deal}


def test_the_types_of_answers_are_current():
    files = runpy.run_path(str(VIEWS))["files"]()
    stale = [path.name for path, text in files.items() if path.read_text() != text]
    assert stale == [], "run: make setup"
