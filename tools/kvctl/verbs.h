// One function a verb; each returns the exit code.
#pragma once

#include "tools/kvctl/flags/flags.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

// Connects and runs the verb.
int run(const Invocation& invocation);

// data.cc
int run(Session& session, const PutVerb& verb);
int run(Session& session, const IncrementVerb& verb);
int run(Session& session, const GetVerb& verb);
int run(Session& session, const DeleteVerb& verb);
int run(Session& session, const ExistsVerb& verb);

// atomic.cc
int run(Session& session, const AtomicVerb& verb);

// bulk_delete.cc
int run(Session& session, const DeletePrefixVerb& verb);
int run(Session& session, const DeleteListVerb& verb);

// scan.cc
int run(Session& session, const ScanVerb& verb);

// watch.cc
int run(Session& session, const WatchVerb& verb);

// lock/lock.cc. It connects by itself, after it has started a process.
int run(const Target& target, const LockVerb& verb);

// dump.cc
int run(Session& session, const DumpVerb& verb);

// load.cc
int run(Session& session, const LoadVerb& verb);
int run_dry(const Target& target, const LoadVerb& verb);
int run(const Target& target, const LoadRedisVerb& verb);

// backup.cc. A verb that takes a Target instead of a Session runs without a cluster.
int run(Session& session, const CreateBackupVerb& verb);
int run(const Target& target, const ListBackupsVerb& verb);
int run(const Target& target, const VerifyBackupVerb& verb);
int run(const Target& target, const PruneBackupsVerb& verb);

// restore.cc
int run(Session& session, const RestoreVerb& verb);
int run(Session& session, const CompareBackupVerb& verb);

// inspect.cc
int run(Session& session, const LocalGetVerb& verb);
int run(Session& session, const ExplainVerb& verb);
int run(Session& session, const StatusVerb& verb);
int run(Session& session, const HealthVerb& verb);
int run(Session& session, const RingVerb& verb);
int run(Session& session, const StatsVerb& verb);

// site.cc
int run(Session& session, const ListSitesVerb& verb);
int run(Session& session, const RenameSiteVerb& verb);

// hot.cc
int run(Session& session, const HotVerb& verb);
int run(Session& session, const SlowVerb& verb);

// bucket.cc
int run(Session& session, const CreateBucketVerb& verb);
int run(Session& session, const ChangeBucketVerb& verb);
int run(Session& session, const DropBucketVerb& verb);
int run(Session& session, const ListBucketsVerb& verb);

// index.cc
int run(Session& session, const CreateIndexVerb& verb);
int run(Session& session, const DropIndexVerb& verb);
int run(Session& session, const ListIndexesVerb& verb);

// wait.cc
int run(Session& session, const WaitVerb& verb);

// converge.cc
int run(Session& session, const HintsVerb& verb);
int run(Session& session, const LagVerb& verb);
int run(Session& session, const TransfersVerb& verb);
int run(Session& session, const ThrottleVerb& verb);
int run(Session& session, const TasksVerb& verb);
int run(Session& session, const PauseTasksVerb& verb);
int run(Session& session, const RepairVerb& verb);
int run(Session& session, const PurgeVerb& verb);
int run(Session& session, const CompactVerb& verb);
int run(Session& session, const ScrubVerb& verb);

// plan.cc
int run(Session& session, const PlanVerb& verb);
int run(Session& session, const ShowPlanVerb& verb);
int run(Session& session, const CommitPlanVerb& verb);
int run(Session& session, const CancelPlanVerb& verb);

// force.cc
int run(Session& session, const ForceRingVerb& verb);

// security.cc
int run(Session& session, const CreateTokenVerb& verb);
int run(Session& session, const ListTokensVerb& verb);
int run(Session& session, const RevokeTokenVerb& verb);
int run(Session& session, const WhoAmIVerb& verb);
int run(Session& session, const CreateJoinTokenVerb& verb);
int run(Session& session, const ListJoinTokensVerb& verb);
int run(Session& session, const RevokeJoinTokenVerb& verb);
int run(Session& session, const TlsStatusVerb& verb);
int run(Session& session, const TlsCaVerb& verb);
int run(Session& session, const EnableTlsVerb& verb);
int run(Session& session, const RequireTlsVerb& verb);
int run(Session& session, const RotateCaVerb& verb);

// cluster_secret.cc
int run(const Target& target, const CreateSecretVerb& verb);

// fault.cc
int run(Session& session, const DropTrafficVerb& verb);
int run(Session& session, const DelayTrafficVerb& verb);
int run(Session& session, const HealTrafficVerb& verb);
int run(Session& session, const SkewClockVerb& verb);
int run(Session& session, const DiskFullVerb& verb);

}  // namespace ringkv::tools
