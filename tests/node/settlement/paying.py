"""Four validators whose rollup blocks have withdrawals, and a real vault with a window."""

from contextlib import ExitStack, closing

from msgspec import structs

from outcry import settlement
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.network import TokenContract
from outcry.node.agreement.members import Members
from outcry.node.config import EvmSection
from outcry.node.settlement.anchor import Anchor, open_chain
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import data_hash, withdrawal_leaf
from outcry.primitives.evm.guard import VoteKind, vote_digest
from outcry.settlement import artifacts
from outcry.settlement.deploying.preparation import GuardPlan
from outcry.settlement.reading import view
from outcry.storage import WithdrawalRow
from tests.client.single_node import CHAIN_ID, GAS_WEI, PLANS
from tests.node.settlement.test_anchor import SIGNERS, steal
from tests.node.signing_house import CHANGES, GENESIS, KEYS, House, rollup
from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S, Validators

OWNER, FEE = b"\x66" * 20, 2
SMALL, LARGE = 100, ALLOWANCE // 2
TURN_S = 10_000


async def send_alarm(chain, number, tree, key):
    """Send the alarm of the first validator in `tree`."""

    async def ask(*question):
        return await chain.inspect(lambda web3: view(web3, vault.vault, *question))

    vault = chain.deployment
    content, guard = await ask("contents(uint256)(bytes32)", number), await ask("guard()(address)")
    digest = vote_digest(VoteKind.ALARM, vault.chain_id, vault.vault_bytes, number, content)
    votes = [(tree.fields(0), tree.proof(0), key.sign(digest))]
    data = artifacts.load("Guard").calldata("alarm", number, votes)
    await chain.send(data, bytes.fromhex(guard[2:]))


async def skip(chain, seconds):
    await chain.inspect(lambda web3: web3.provider.make_request("evm_increaseTime", [seconds]))
    await chain.send_wei(bytes(20), 1)


class Paying(ExitStack):
    """The first turn at rollup block `n` is that of `anchors[n % 4]`."""

    def __init__(self, url, folder, version=3):
        super().__init__()
        self._url, self._folder, self._stakers = url, folder, Validators([1])
        guard = GuardPlan(self._stakers.tree.root, {0: ALLOWANCE}) if version == 3 else None
        with settlement.Deployer(url, settlement.dev_key(0)) as deployer:
            vault = deployer.deploy(SIGNERS, PLANS, window_s=WINDOW_S, version=version, guard=guard)
            deployer.send_gas([key.evm_key().address for key in KEYS], GAS_WEI)
            deployer.fund(vault, 0, [(OWNER, 100 * LARGE)])
        self.chain = self.enter_context(
            closing(settlement.Chain([url], vault, key=settlement.dev_key(1)))
        )
        self.genesis = structs.replace(
            GENESIS,
            exchange=structs.replace(GENESIS.exchange, chain_id=CHAIN_ID, vault_version=version),
            vault=vault.vault_bytes,
            vault_block=vault.block,
            contracts=[TokenContract(item.address_bytes, item.scale) for item in vault.tokens],
        )
        self.houses = [
            self.enter_context(closing(House(folder, place, [key], self.genesis)))
            for place, key in enumerate(KEYS)
        ]
        for house in self.houses:
            house.others = [other for other in self.houses if other is not house]
        self.anchors = [self.new_anchor(place) for place in range(len(KEYS))]

    def new_anchor(self, place):
        house, key = self.houses[place], KEYS[place]
        chain = open_chain(EvmSection([self._url], 0, poll_ms=50), self.genesis, key.evm)
        return Anchor(
            self.enter_context(closing(chain)),
            house.rollups,
            house.index,
            Members(self.genesis, key.signing().public),
            tokens={0: Token("USD", 6, payout_fee_units=FEE)},
            turn_ms=1_000 * TURN_S,
            may_send=True,
            payouts_file=self._folder / f"{place}.payouts",
        )

    def cut(self, number, amounts):
        """Cut a rollup block in all nodes, and return it with the parts that it publishes."""
        rows = [WithdrawalRow(number, i, OWNER, 0, units, FEE) for i, units in enumerate(amounts)]
        published = [settlement.PublishedWithdrawal(*row[2:]) for row in rows]
        parts = settlement.publication.parts(published, CHANGES)
        root = keccak_tree.root([withdrawal_leaf(*row) for row in rows])
        row = rollup(number, number)._replace(withdrawal_root=root, data_hash=data_hash(parts))
        for house in self.houses:
            house.record(number, row, rows)
            house.checkpoint(number)
        return row, parts

    async def send(self, number, *amounts):
        """Have the validator whose turn it is send a rollup block."""
        self.cut(number, amounts)
        for house in 2 * self.houses:
            await house.rollups.step()
        await self.anchors[number % len(KEYS)].step()

    async def commit(self, number, *amounts, **forged):
        """Have a stranger send a rollup block, and pay nothing."""
        row, parts = self.cut(number, amounts)
        statement = structs.replace(self.houses[0].rollups.statement(row), **forged)
        await steal(self.chain, statement, parts=parts)

    async def alarm(self, number):
        await send_alarm(self.chain, number, self._stakers.tree, self._stakers.alarm_keys[0])

    async def skip(self, seconds):
        await skip(self.chain, seconds)

    async def step(self):
        for anchor in self.anchors:
            await anchor.step()

    def transactions(self):
        return [anchor.chain.statistics().sent for anchor in self.anchors]
