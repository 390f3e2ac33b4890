"""The words of clients and providers are understood, whoever uses them."""

import pytest

from outcry.evm.refusals import is_busy, is_known, is_nonce_taken, is_revert


@pytest.mark.parametrize(
    ("code", "message"),
    [
        (-32007, "request limit reached"),
        (-32005, "limit exceeded"),
        (-32005, "daily request count exceeded, request rate limited"),
        (429, "Your app has exceeded its compute units per second capacity"),
        (-32000, "rate limit exceeded"),
        (-32011, "no backend is currently healthy to serve traffic"),
        (-32603, "Internal error"),
        (-32000, "request timed out"),
        (35, "Monthly quota of requests is used up"),
        (-32000, "txpool is full"),
        (-32000, "header not found"),
    ],
)
def test_a_limit_of_requests_passes(code, message):
    assert is_busy("eth_getTransactionReceipt", code, message)


@pytest.mark.parametrize(
    "message",
    [
        "insufficient funds for gas * price + value",
        "intrinsic gas too low",
        "the method eth_foo does not exist/is not available",
        "missing trie node",
        "max fee per gas less than block base fee",
    ],
)
def test_other_refusals_do_not_pass(message):
    assert not is_busy("eth_call", -32000, message)


@pytest.mark.parametrize(
    ("code", "message"),
    [
        (-32005, "query returned more than 10000 results"),
        (-32602, "range 1000000 exceeds limit of 10000"),
        (-32614, "eth_getLogs is limited to a 10,000 range"),
        (-32600, "You can make eth_getLogs requests with up to a 500 block range."),
        (-32000, "exceed maximum block range: 5000"),
        (-32005, "limit exceeded"),
        (-32000, "query timeout exceeded"),
        (-32602, "Log response size exceeded"),
        (-32600, "block range limit exceeded; try again with a smaller range"),
    ],
)
def test_a_limit_of_logs_is_none_of_requests(code, message):
    assert not is_busy("eth_getLogs", code, message)


def test_a_limit_of_requests_is_told_from_one_of_logs():
    assert is_busy("eth_getLogs", -32005, "project rate limit exceeded")
    assert is_busy("eth_getLogs", -32007, "request limit reached")


@pytest.mark.parametrize(
    "message",
    [
        "block range extends beyond current head block",
        "One of the blocks specified in filter (fromBlock, toBlock or blockHash) cannot be found.",
        "unknown block",
    ],
)
def test_an_endpoint_that_lacks_the_newest_blocks_is_waited_for(message):
    assert is_busy("eth_getLogs", -32000, message)


@pytest.mark.parametrize(
    "message",
    [
        "already known",
        "AlreadyKnown",
        "Known transaction",
        "Transaction with the same hash was already imported.",
        "transaction already imported",
        "tx already in mempool",
        "tx already exists in cache",
        "existing tx with same hash",
        "known transaction. transaction with hash 0x00 is already in the system",
    ],
)
def test_an_endpoint_that_has_a_transaction_says_so_in_its_own_words(message):
    assert is_known(message)
    assert not is_nonce_taken(message)


@pytest.mark.parametrize(
    "message",
    [
        "nonce too low",
        "nonce too low: next nonce 5, tx nonce 4",
        "Transaction nonce is too low. Try incrementing the nonce.",
        "OldNonce",
        "NonceGap, Future nonce. Expected nonce: 5",
        "invalid nonce",
        "replacement transaction underpriced",
        "could not replace existing tx",
        "There is another transaction with same nonce in the queue.",
    ],
)
def test_a_nonce_that_is_not_the_next_is_recognised(message):
    assert is_nonce_taken(message)
    assert not is_known(message)


def test_a_kind_of_transaction_that_is_unknown_is_no_known_transaction():
    assert not is_known("(0, 'Unknown transaction type')")


def test_what_a_contract_refuses_is_told_from_what_an_endpoint_refuses():
    assert is_revert({"code": 3, "message": "not due"})
    assert is_revert({"code": -32000, "message": "execution reverted: not due"})
    assert is_revert({"code": -32015, "message": "VM execution error: Reverted 0x"})
    assert not is_revert({"code": -32000, "message": "missing trie node"})


@pytest.mark.parametrize("code", [3, -32000])
@pytest.mark.parametrize("reason", ["busy", "header not found", "timeout"])
def test_a_contract_s_reason_says_nothing_about_the_endpoint(code, reason):
    assert not is_busy("eth_call", code, f"execution reverted: {reason}")
