"""Tells the agreement what only execution knows of the tree: who is registered, with what stake."""

from outcry.exchange import Exchange
from outcry.node.agreement.interface import AgreementInterface
from outcry.node.sync.push.tree import TreeNode


class Registrations:
    """Reads the registry before the first block of each epoch, and once after a start."""

    def __init__(self, exchange: Exchange, agreement: AgreementInterface, own: str) -> None:
        self._exchange = exchange
        self._agreement = agreement
        self._own = own
        self._epoch: int | None = None
        self._operator = b""
        self._is_elected = False

    def before_block(self, epoch: int) -> None:
        """Report what is new."""
        staking = self._exchange.staking
        if staking is None:
            return
        if epoch != self._epoch:
            self._epoch, nodes = epoch, []
            for one in staking.registry.all():
                address = "" if one.jailed or one.leaving else one.node.address
                stake = one.account.bonded + one.unbacked + one.delegated
                nodes.append(TreeNode(one.node.peer_id, stake, address))
                if one.node.peer_id == self._own:
                    self._operator = one.operator
            self._agreement.registered(nodes)
        is_elected = self._operator in staking.registry.elected
        if is_elected != self._is_elected:
            self._is_elected = is_elected
            self._agreement.expect_seat(is_elected=is_elected)
