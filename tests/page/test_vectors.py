"""What Python writes for web/protocol is current: its test vectors, and the types of answers."""

import runpy
from pathlib import Path

from eth_account import Account
from eth_account.messages import encode_typed_data

from outcry.exchange.admission import SINCE
from outcry.exchange.types.scopes import Scope
from outcry.features.loans.rules import Loans
from outcry.features.loans.types.actions import Bid
from outcry.features.notes.rules import Notes
from tests.page import loan_vectors, vectors

VIEWS = Path(__file__).resolve().parents[2] / "scripts" / "views.py"


def test_the_vectors_are_current():
    assert vectors.FILE.read_text() == vectors.text(), "run: python -m tests.page.vectors"


def test_another_implementation_of_typed_data_signs_the_withdrawal_alike():
    vector = vectors.withdrawal(vectors.geneses()[0])
    message = encode_typed_data(full_message=vector["typed"])
    signed = Account.sign_message(message, vectors.OWNER_SECRET)
    assert signed.message_hash.to_0x_hex() == vector["digest"]
    assert signed.signature.to_0x_hex() == vector["signature"]


def test_the_vectors_of_loans_are_current():
    assert loan_vectors.FILE.read_text() == loan_vectors.text(), loan_vectors.__doc__


def test_every_action_but_those_of_validators_and_of_private_payments_has_a_vector():
    wanted = {kind for kind in SINCE if kind.scope != Scope.STAKE} - {
        *Notes.actions,
        *Loans.actions,
    }
    assert {type(action) for action in vectors.ACTIONS.values()} == wanted | {Bid}


def test_the_types_of_answers_are_current():
    files = runpy.run_path(str(VIEWS))["files"]()
    stale = [path.name for path, text in files.items() if path.read_text() != text]
    assert stale == [], "run: make setup"
