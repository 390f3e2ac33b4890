"""The times in a reminder."""

from outcry.features.crosschain.cli.warnings import stake_text
from outcry.features.crosschain.client.reminders import SwapReminders
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS


async def test_a_reminder_has_the_warnings_deadline_and_explains_its_own(node, user, maker):
    await maker.open(user.request(user.begin("withdrawal", maker, turn_ms=SOLVER_TURN_MS)))
    node.advance(660, step=60)
    [seen] = await user.swaps.pending_locks(user.client.address)
    [reminder] = SwapReminders([]).due([seen])
    assert "in 167 hours the solver can take" in stake_text(seen)
    assert "in 167 hours the solver can take" in reminder.text
    assert "within 125 hours, while you can still take the lock safely" in reminder.text
