"""The devnet's Solana, whose answers are read with the types of Solana's own client."""

import json
from base64 import b64encode

from solders.keypair import Keypair
from solders.rpc import responses
from solders.transaction import Transaction

from outcry.devnet.chains.solana_ledger import ISSUER, SOL, SolanaLedger
from outcry.devnet.chains.solana_rpc import SolanaEndpoint
from outcry.features.crosschain.client.chains.solana_tokens import transfer_lamports
from tests.waiting import wait_until

TO = Keypair.from_seed(bytes(32)).pubkey()


def request(method, *params):
    return json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}).encode()


def transfer(ledger, lamports=SOL, count=1):
    steps = [transfer_lamports(ISSUER.pubkey(), TO, lamports)] * count
    recent = ledger.blockhash(ledger.slot())
    signed = Transaction.new_signed_with_payer(steps, ISSUER.pubkey(), [ISSUER], recent)
    return b64encode(bytes(signed)).decode()


def test_answers_have_solanas_shapes():
    endpoint = SolanaEndpoint(ledger := SolanaLedger())
    for method, *params in [
        ("getGenesisHash",),
        ("getHealth",),
        ("getSlot",),
        ("getBlockHeight",),
        ("getLatestBlockhash",),
        ("getMultipleAccounts", [str(TO)], {"encoding": "base64"}),
        ("getMinimumBalanceForRentExemption", 165),
        ("getSignatureStatuses", [ledger.fund(str(TO), SOL)]),
        ("sendTransaction", transfer(ledger), {"encoding": "base64"}),
        ("requestAirdrop", str(TO), SOL),
    ]:
        shape = getattr(responses, f"{method[0].upper()}{method[1:]}Resp")
        answer = endpoint.answer(request(method, *params)).decode()
        assert isinstance(shape.from_json(answer), shape), answer


def test_errors_have_solanas_codes():
    def error(*call):
        answer = endpoint.answer(request(*call))
        responses.SendTransactionResp.from_json(answer.decode())
        return json.loads(answer)["error"]

    endpoint = SolanaEndpoint(ledger := SolanaLedger())
    old = transfer(ledger)
    ledger.advance(151)
    assert error("sendTransaction", old)["data"]["err"] == "BlockhashNotFound"
    assert error("sendTransaction", transfer(ledger, lamports=1))["code"] == -32002
    assert error("sendTransaction", old[:4] + "AAAA" + old[8:])["code"] == -32003
    assert error("sendTransaction", transfer(ledger, count=70))["code"] == -32602
    assert error("sendTransaction", "AAAA")["code"] == -32602
    assert error("getMultipleAccounts", [str(TO)] * 101)["code"] == -32602
    assert error("getSlot", {"minContextSlot": 10**9})["code"] == -32016
    endpoint.slots_behind = 129
    assert error("sendTransaction", transfer(ledger))["code"] == -32005


def test_half_a_line_in_the_file_loses_nothing(tmp_path):
    file = tmp_path / "ledger"
    SolanaLedger(file).fund(str(TO), SOL)
    file.write_bytes(file.read_bytes() + b'{"signa')
    SolanaLedger(file).fund(str(TO), SOL)
    ledger = SolanaLedger(file)
    assert ledger.account(TO, ledger.slot()).lamports == 2 * SOL


def test_a_payment_becomes_final_after_a_restart(tmp_path):
    SolanaLedger(tmp_path / "ledger", 2, 0.01).fund(str(TO), SOL)
    ledger = SolanaLedger(tmp_path / "ledger", 2, 0.01)
    wait_until(lambda: ledger.account(TO, ledger.slot("finalized")))
