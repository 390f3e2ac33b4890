"""Each call with which the page signs has a case in this folder, or a reason why not."""

import re
from pathlib import Path

from tests.page.lying import test_areas, test_private, test_protocol

HERE = Path(__file__).parent
WEB = HERE.parents[2] / "web"
SOURCES = {
    path.relative_to(WEB / "src").as_posix(): path.read_text()
    for path in (WEB / "src").rglob("*.ts*")
    if ".test." not in path.name
}
TESTS = "".join(path.read_text() for path in HERE.glob("test_*.py") if path != Path(__file__))

FUNCTIONS = {
    *("byAccount", "byProof", "carryOut", "carryOutAll", "claim", "deposit", "executeAs"),
    *("makePayment", "payAs", "send", "sendOrder", "sendPaying", "sign", "signConsent"),
    *("signEnvelope", "signWithdrawal", "startMove", "temporaryTrader", "withdraw"),
    *("withdrawingTrader", "withPayer", "withTemporaryKey"),
}
"""These sign, or have a wallet sign, if a file imports them from elsewhere than the chat."""
METHODS = re.compile(
    r"\.(submit|authorize|execute|allow)\(|"
    r"\b(chain|contract|draft|provider|runner|share|vault|wallet)"
    r"\.(act|claim|deposit|open|pay|release|request|send|sign|step)\("
)

PLAYED = {
    "account/DepositForm.tsx": (1, "a_deposit_reaches"),
    "account/WithdrawForm.tsx": (1, "no_call_is_signed_again"),
    "account/Progress.tsx": (1, "a_withdrawal_is_claimed"),
    "account/deposits.ts": (2, "a_deposit_reaches"),
    "account/owner.ts": (1, "grant", "revoke", "a_revocation_is_done"),
    "account/withdrawals.ts": (3, "withdraw", "a_withdrawal_is_claimed", "no_call_is_signed_again"),
    "calls/subscriptions.ts": (1, "subscribe"),
    "chat/Self.tsx": (1, "take a name"),
    "crosschain/swaps.ts": (4, "a_swap_is_made_once"),
    "leaving/draft.ts": (3, "leave"),
    "leaving/orders.ts": (2, "leave"),
    "leaving/plan.ts": (2, "leave", "withdrawing_everything"),
    "leaving/positions.ts": (2, "leave"),
    "leaving/private.ts": (2, "leaving_moves_all_private_money"),
    "leaving/proven.ts": (3, "leaving_cancels_and_pays"),
    "leaving/releases.ts": (11, "leave"),
    "liquidity/DepositCard.tsx": (1, "add", "increase", "move"),
    "liquidity/Positions.tsx": (1, "collect"),
    "liquidity/Resizing.tsx": (1, "decrease", "remove"),
    "liquidity/SwapPage.tsx": (1, "swap"),
    "liquidity/sending.ts": (1, "swap"),
    "loans/Bids.tsx": (1, "bid", "end a bid"),
    "notes/Funds.tsx": (3, "buy shares", "redeem shares", "a_ticket_is_taken"),
    "notes/Loans.tsx": (2, "lend", "redeem", "open a loan", "borrow", "repay", "take out"),
    "notes/Review.tsx": (1, "a_private_payment"),
    "notes/Tickets.tsx": (1, "a_ticket_is_taken"),
    "notes/Transfers.tsx": (2, "a_shielding", "a_private_payment", "unshield"),
    "notes/proposals.ts": (4, "a_shielding", "a_private_payment"),
    "orders/form/submitting.ts": (1, "a_market_order", "leveraged", "isolate", "stop", "twap"),
    "orders/margin/Exits.tsx": (1, "no_call_is_signed_again"),
    "orders/margin/ProtectDialog.tsx": (2, "protect"),
    "orders/margin/adjusting.ts": (3, "add margin", "remove margin", "lower leverage"),
    "orders/sending.ts": (1, "move an order", "cancel an order"),
    "orders/split/sending.ts": (2, "a_scale"),
    "outcomes/Account.tsx": (1, "cancel contracts"),
    "outcomes/controls.tsx": (1, "buy contracts", "sell contracts", "open an outcome"),
    "outcomes/sending.ts": (1, "buy contracts"),
    "proven/LedgerMove.tsx": (1, "a_move_reaches"),
    "proven/OrderForm.tsx": (2, "orders_and_a_withdrawal"),
    "proven/activity.ts": (1, "leaving_cancels_and_pays"),
    "proven/moving.ts": (10, "a_move_reaches", "orders_and_a_withdrawal"),
    "proven/signing.ts": (1, "orders_and_a_withdrawal"),
    "send/SendForm.tsx": (1, "a_payment_is_made_once"),
    "send/payment.ts": (3, "a_payment_is_made_once"),
    "shop/listing/paying.ts": (3, "buy", "buy with XOM"),
    "shop/payer.ts": (2, "buy"),
    "shop/purchases/StepForms.tsx": (2, "accept", "ship", "confirm", "refund", "split", "appeal"),
    "shop/selling/Arbitrating.tsx": (2, "arbitrate", "retire"),
    "shop/selling/Featuring.tsx": (2, "feature", "stop featuring"),
    "shop/selling/OwnListings.tsx": (1, "close"),
    "shop/selling/Profile.tsx": (1, "profile"),
    "shop/selling/publishing.ts": (1, "publish", "edit"),
    "shop/sending.ts": (3, "cancel", "confirm", "arbitrate", "retire"),
    "staking/StakeDialog.tsx": (1, "delegate", "unbond"),
    "staking/sending.ts": (3, "delegate", "unbond"),
}
"""By file: how many calls sign there, and their cases. A case is the key of a table of calls, or
the beginning of a test's name."""

UNPLAYED = {
    "account/builtin/preparing.ts": (2, "It deposits play money, on development chains only."),
    "account/connecting.ts": (3, "It asks the wallet for its account and its chain."),
    "account/requests.ts": (2, "It needs a contract's wallet, whose owners read the request."),
    "shop/listing/ReportButton.tsx": (1, "A report moves no money."),
}
UNPLAYED_ACTIONS = {
    "AnswerReview OpenReview ReportListing SealReview": "It moves no money.",
    "CancelClient": "It is `Cancel` with the order's other name.",
    "ConvertAndPay": "The page gives `convert` no payee.",
    "Leave": "It has no fields, and needs a validator of the user's own.",
    "OpenOutcome": "It is `OpenIndexOutcome` on a feed, which needs the validators' vote.",
    "Withdraw": "Only contracts send it.",
}


def imported(source, module=r"(?!.*speaking)[^\"]*"):
    """The names that a file imports from the modules that match a pattern."""
    lists = re.findall(rf'import \{{([^}}]*)\}} from "{module}"', source)
    return {name.split()[0] for name in ",".join(lists).split(",") if name.strip()}


def signing_calls(source):
    """A function that a file only passes on counts as one call."""
    calls = re.findall(r"(?<![\w.#])(\w+)\(", source)
    counts = [calls.count(name) or 1 for name in imported(source) & FUNCTIONS]
    return sum(counts) + len(METHODS.findall(source))


def built_actions():
    """The names of the actions that web/src builds, itself or by a function of web/protocol."""
    exports = (WEB / "protocol/src/actions.ts").read_text().split("\nexport ")[1:]
    builders = {re.findall(r"\w+", one)[1]: re.findall(r"encode\.(\w+)", one) for one in exports}
    builders |= {name: [name] for name in ("cancelProven", "payProven", "placeProven")}
    names = set()
    for source in SOURCES.values():
        names.update(re.findall(r"\bencoders\.(\w+)", source))
        for name in imported(source, r"@outcry/protocol[^\"]*"):
            names.update(builders.get(name, []))
    return {name[0].upper() + name[1:] for name in names}


def test_each_call_that_signs_is_listed():
    found = {name: count for name, text in SOURCES.items() if (count := signing_calls(text))}
    assert found == {name: count for name, (count, *_) in (PLAYED | UNPLAYED).items()}


def test_each_listed_case_exists():
    tables = {*test_areas.CALLS, *test_private.SPENDS, *test_protocol.CALLS}
    named = {case for _, *cases in PLAYED.values() for case in cases}
    assert sorted(case for case in named - tables if f"def test_{case}" not in TESTS) == []


def test_each_action_that_the_page_builds_is_in_an_intent_or_has_a_reason():
    code = re.sub(r'"[^"\n]*"', "", TESTS)
    unplayed = built_actions().difference(re.findall(r"\w+", code))
    assert unplayed == {name for names in UNPLAYED_ACTIONS for name in names.split()}
