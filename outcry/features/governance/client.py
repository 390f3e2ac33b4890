"""Parameters and proposals in the SDK: `viewer.governance` and `trader.governance`."""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid, ClientFault
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.tokens import PAYOUT_FEES
from outcry.features.governance.types import actions, queries
from outcry.features.governance.types.actions import ParameterChange, parameter_label
from outcry.features.governance.types.errors import InvalidChange
from outcry.features.governance.types.queries import (
    ParameterChangeView,
    ParameterView,
    ProposalList,
)

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission

_DENOMINATIONS: Final = {"ppm": Token("%", 4), "microdollars": Token("USD", 6), "ms": Token("s", 3)}
_COUNT: Final = Token("", 0)
_ZERO: Final = re.compile(r"0+(\.0*)?")


class GovernanceViewer(Namespace):
    """The network's parameters, and the proposals to change them."""

    async def parameters(self) -> list[ParameterView]:
        """Return all parameters that proposals can change, with their values and bounds."""
        found = await self._query(queries.PARAMETERS)
        return await self._with_tokens(found.parameters)

    async def proposals(self) -> ProposalList:
        """Return the open proposals and the last that have ended, newest first."""
        found = await self._query(queries.PROPOSALS)
        await self._with_tokens([item.parameter for one in found.proposals for item in one.changes])
        return found

    def value_text(self, parameter: ParameterView, value: int | None) -> str:
        """Format a value of a parameter with its unit, such as "0.2%" or "1000 XOM"."""
        if value is None:
            return "none"
        unit = self._denomination(parameter)
        space = "" if unit.symbol in ("", "%") else " "
        return f"{amounts.text(value, unit)}{space}{unit.symbol}"

    def change_text(self, change: ParameterChangeView) -> str:
        """Format a proposed change, such as "taker_fee:XOM-USD to 0.2%"."""
        one = change.parameter
        return f"{parameter_label(one.name, one.subject)} to {self.value_text(one, change.value)}"

    def _denomination(self, parameter: ParameterView) -> Token:
        if parameter.token is None:
            return _DENOMINATIONS.get(parameter.unit, _COUNT)
        return self._client.known_tokens.get(parameter.token, _COUNT)

    async def _with_tokens(self, parameters: list[ParameterView]) -> list[ParameterView]:
        await self._client._learn_tokens(one.token for one in parameters if one.token is not None)
        return parameters

    async def _refresh(self, height: int) -> None:
        """Let the client use the values that are in force since the block at `height`."""
        known = self._client._known
        values = [(one, one.value) for one in await self.parameters() if one.value is not None]
        known.learn_parameters({(one.name, one.subject): value for one, value in values})
        changed = {
            token: units
            for one, units in values
            if one.name == "payout_fee"
            and (token := one.token) is not None
            and token in known.tokens
            and known.tokens[token].payout_fee_units != units
        }
        if await self._trusts_payout_fees(changed):
            known.tokens.set_payout_fees(changed)
            known.parameters_height = height

    async def _trusts_payout_fees(self, _fees: Mapping[int, int], /) -> bool:
        """A viewer pays nothing, so it takes the node's word."""
        return True


class GovernanceTrader(GovernanceViewer, TraderNamespace):
    """The proposals and votes of a voter's operator. The trading key needs the scope `stake`."""

    async def changes(self, values: Mapping[str, Amount]) -> list[ParameterChange]:
        """Convert values such as `{"taker_fee:XOM-USD": "0.2%", "seats": 20}`, and check them.

        Rates are in percent, prices in dollars, amounts in whole tokens, and times in seconds.

        Errors: `InvalidChange`.
        """
        found = await self.parameters()
        known = {parameter_label(one.name, one.subject).lower(): one for one in found}
        if unknown := [label for label in values if label.lower() not in known]:
            name, advice = unknown[0].lower(), InvalidChange.advice
            if same := next((one for one in found if one.name == name), None):
                advice = f"name its market or token, as in {parameter_label(name, same.subject)}"
            raise InvalidChange(f"there is no parameter {unknown[0]!r}; {advice}")
        return [self._change(known[label.lower()], value) for label, value in values.items()]

    def _change(self, parameter: ParameterView, given: Amount) -> ParameterChange:
        unit = self._denomination(parameter)
        label = parameter_label(parameter.name, parameter.subject)
        number = given.removesuffix(unit.symbol).strip() if isinstance(given, str) else given
        is_zero = _ZERO.fullmatch(str(number))
        with suppress(AmountOffGrid):
            value = 0 if is_zero else amounts.units(number, unit)
            if parameter.minimum <= value <= parameter.maximum:
                return ParameterChange(parameter.name, parameter.subject, value)
        least, most, step = (
            self.value_text(parameter, one) for one in (parameter.minimum, parameter.maximum, 1)
        )
        raise InvalidChange(
            f"{label} cannot be {given}; choose from {least} to {most}, in steps of {step}"
        )

    async def propose(self, text: str, values: Mapping[str, Amount]) -> "Submission":
        """Open a proposal for `values`, written as for `changes`. This is not yet a vote for it.

        Errors: those of `changes`.
        """
        action = actions.ProposeChanges(text.strip(), await self.changes(values))
        self._check(
            action,
            f"this is no proposal; give 1 to {actions.CHANGES_ITEMS_MAX} changes, and a text of 1 "
            f"to {actions.TEXT_CHARS_MAX} characters",
        )
        return await self._client.batch([action])

    async def accept(self, proposal: int) -> "Submission":
        """Vote for the proposal with this number."""
        return await self._client.batch([actions.AcceptProposal(proposal)])

    async def cancel(self, proposal: int) -> "Submission":
        """Vote to cancel an accepted proposal before it applies."""
        return await self._client.batch([actions.CancelProposal(proposal)])

    async def withdraw(self, proposal: int) -> "Submission":
        """Withdraw your own proposal, unless it was accepted."""
        return await self._client.batch([actions.WithdrawProposal(proposal)])

    async def _trusts_payout_fees(self, fees: Mapping[int, int], /) -> bool:
        """Whether validators have signed those that replace the genesis': a node may earn them."""
        later = self._client.known_tokens.later
        claimed = [[token, units] for token, units in fees.items() if token not in later]
        with suppress(ValueError, ClientFault):
            proven = await self._client.proven_counter(PAYOUT_FEES) if claimed else None
            return all(one in (proven or ()) for one in claimed)
        return False
