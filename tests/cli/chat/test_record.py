"""What is said of an account that shows its orders."""

from types import SimpleNamespace

from outcry.cli.chat.terminal import record
from outcry.cli.chat.terminal.record import Records, record_text
from outcry.client import RefusedByNode


def risk(*gains, fell=None):
    days = [SimpleNamespace(gain=gain) for gain in gains]
    return SimpleNamespace(days=days, maximum_drawdown=SimpleNamespace(figure=fell))


def test_a_record_compounds_the_days_and_names_the_worst_fall():
    assert record_text(risk()) == "nothing yet, as there was no money to trade with"
    assert record_text(risk(0.021)) == "+2.1% today"
    assert (
        record_text(risk(0.5, -0.5, fell=0.5)) == "-25.0% in 2 days, at worst 50.0% below its best"
    )


async def test_a_node_is_not_asked_for_each_signal(monkeypatch):
    asked = []

    class Viewer:
        async def account_risk(self, account):
            asked.append(account)
            if account == b"c":
                raise RefusedByNode("E429", "too much was asked", "")
            return risk(0.01)

    monkeypatch.setattr(record, "RECORDS_ITEMS_MAX", 2)
    records = Records(Viewer())
    told = [await records.of(account) for account in (b"a", b"a", b"b", b"c", b"c", b"a")]
    assert told == ["+1.0% today"] * 3 + ["E429 too much was asked"] * 2 + ["+1.0% today"]
    assert asked == [b"a", b"b", b"c", b"a"]
