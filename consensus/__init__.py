"""Agreement on one sequence of envelopes among weighted validators, without I/O.

    replica = Replica(Genesis(cid, time_ms, committee), key, at_hand)
    for wire in stored_blocks:
        replica.replay(wire)
    effects = replica.resume(journal_entries, now_ms)
    effects = replica.handle(Received(Kind.VOTE, payload, sender), now_ms)

The caller carries out the effects in order: what is in `Persist` is durable before anything
after it leaves. Everything that can go wrong with what others send is one of `SENDERS_FAULTS`;
see `consensus.faults` for the tree. Transactions are opaque: 32-byte envelope ids.
"""

from outcry.consensus.block import BLOCK_BYTES_MAX as BLOCK_BYTES_MAX
from outcry.consensus.block import Block as Block
from outcry.consensus.block import decode_block as decode_block
from outcry.consensus.certificate import QuorumCertificate as QuorumCertificate
from outcry.consensus.checkpoint import CheckpointCertificate as CheckpointCertificate
from outcry.consensus.checkpoint import check_checkpoint_certificate as check_checkpoint_certificate
from outcry.consensus.committee import Committee as Committee
from outcry.consensus.committee import Signer as Signer
from outcry.consensus.committee import Validator as Validator
from outcry.consensus.effects import EPOCH_KIND as EPOCH_KIND
from outcry.consensus.effects import ONCE_KINDS as ONCE_KINDS
from outcry.consensus.effects import RESUME_KINDS as RESUME_KINDS
from outcry.consensus.effects import Announced as Announced
from outcry.consensus.effects import Answered as Answered
from outcry.consensus.effects import BlocksWanted as BlocksWanted
from outcry.consensus.effects import Broadcast as Broadcast
from outcry.consensus.effects import ChainArrived as ChainArrived
from outcry.consensus.effects import CheckpointReached as CheckpointReached
from outcry.consensus.effects import DoubleSeen as DoubleSeen
from outcry.consensus.effects import Effect as Effect
from outcry.consensus.effects import Entry as Entry
from outcry.consensus.effects import EnvelopesSeen as EnvelopesSeen
from outcry.consensus.effects import EpochStarted as EpochStarted
from outcry.consensus.effects import Event as Event
from outcry.consensus.effects import Executed as Executed
from outcry.consensus.effects import FetchChain as FetchChain
from outcry.consensus.effects import FetchEnvelopes as FetchEnvelopes
from outcry.consensus.effects import Finalized as Finalized
from outcry.consensus.effects import Kind as Kind
from outcry.consensus.effects import LinkUp as LinkUp
from outcry.consensus.effects import MarksArrived as MarksArrived
from outcry.consensus.effects import Observed as Observed
from outcry.consensus.effects import Persist as Persist
from outcry.consensus.effects import Priced as Priced
from outcry.consensus.effects import Received as Received
from outcry.consensus.effects import SeedDealt as SeedDealt
from outcry.consensus.effects import Send as Send
from outcry.consensus.effects import SetComputed as SetComputed
from outcry.consensus.effects import SharesCounted as SharesCounted
from outcry.consensus.effects import Tick as Tick
from outcry.consensus.effects import WatchBegan as WatchBegan
from outcry.consensus.effects import WatchEnded as WatchEnded
from outcry.consensus.epoch_start import EpochStart as EpochStart
from outcry.consensus.epoch_start import decode_epoch_start as decode_epoch_start
from outcry.consensus.evidence import Evidence as Evidence
from outcry.consensus.evidence import Slot as Slot
from outcry.consensus.evidence import check_evidence as check_evidence
from outcry.consensus.light import LightChain as LightChain
from outcry.consensus.marks import MARKS_BYTES_MAX as MARKS_BYTES_MAX
from outcry.consensus.marks import Marks as Marks
from outcry.consensus.position import ReplicaPosition as ReplicaPosition
from outcry.consensus.replica.meter import ReplicaStatistics as ReplicaStatistics
from outcry.consensus.replica.replica import SENDERS_FAULTS as SENDERS_FAULTS
from outcry.consensus.replica.replica import Replica as Replica
from outcry.consensus.replica.state import Genesis as Genesis
from outcry.consensus.report import LinksWanted as LinksWanted
from outcry.consensus.restart import RESTART_DOMAIN as RESTART_DOMAIN
from outcry.consensus.restart import Restart as Restart
from outcry.consensus.restart import restart_in as restart_in
from outcry.consensus.restart_plan import RestartPlan as RestartPlan
from outcry.consensus.sequencer import SEQUENCED_HEIGHTS_MAX as SEQUENCED_HEIGHTS_MAX
from outcry.consensus.sequencer import Circle as Circle
from outcry.consensus.sequencer import final_order as final_order
from outcry.consensus.states import Voice as Voice
from outcry.consensus.timing import Timing as Timing
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX as VALIDATORS_ITEMS_MAX
from outcry.primitives.validator_set import Member as Member
from outcry.primitives.validator_set import ValidatorSet as ValidatorSet
from outcry.primitives.validator_set import decode_validator_set as decode_validator_set
