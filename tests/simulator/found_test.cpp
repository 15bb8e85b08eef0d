// The replay files in found/ are minimised runs that once failed. They must hold.
#include <cstdio>
#include <cstdlib>
#include <string>

#include <gtest/gtest.h>

#include "simulator/search/keep.hpp"
#include "simulator/tools/commands/replay_input.hpp"
#include "tests/support/paths.hpp"

namespace simulator::search {
namespace {

struct Found {
  const char* name;
  const char* still;  // a line of its story, which shows that it still plays the same situation
};

TEST(Search, WhatWasFoundHolds) {
  for (const auto& [name, still] :
       {Found{"waits-for-room", "job w5: 1 of 1 running"},
        Found{"leave-without-heir", "the agent of server-1 exits with code 0: left"},
        Found{"drained-during-canary", "job gen-2: cannot place 1 allocation"},
        Found{"promoted-after-fallback", "deployment of version 1 failed (Failed due to progress deadline)"},
        Found{"healthy-while-cancelled", "Cancelled because no node can run the job"},
        Found{"canary-beside-new-node", "started, with 1 canary"},
        Found{"ended-before-restore", "the state is restored from a snapshot"},
        Found{"held-job-loses-node", "client-3 is down"},
        Found{"handle-not-kept", "client-2 starts again"},
        Found{"poststop-without-plugin", "1 task failed (could not mount CSI volume shared"},
        Found{"registered-with-own-server", "client-1 is elected leader of term 4"},
        Found{"drain-behind-plan", "drain of client-1 started"},
        Found{"rejoined-between-looks", "client-1 exits with code 0: left"},
        Found{"updated-while-prepared", "5 allocations updated in place"},
        Found{"left-while-leader-was-down", "server-1 exits with code 0: left"},
        Found{"device-after-false-exit", "lxc of client-2 gives wrong responses during WaitTask"},
        Found{"destroyed-without-exit-status", "calls to the driver and device plugins are back to normal"},
        Found{"replaced-after-false-exit", "lxc of client-2 gives wrong responses during WaitTask"},
        Found{"left-before-import", "the state is restored from a snapshot"},
        Found{"lost-before-restore", "the state is restored from a snapshot"},
        Found{"dispatched-beside-unseen-peer", "dispatch gen-2 with token t3, 3 times concurrently"},
        Found{"nodes-back-after-failed-deployment", "make client-1 eligible"},
        Found{"up-between-rounds", "server-4 starts and joins"},
        Found{"nonvoter-back-between-looks", "server-3 starts and comes back"},
        Found{"collected-after-restore", "the state is restored from a snapshot"},
        Found{"watch-at-stale-server", "is no longer the leader"},
        Found{"write-at-stalled-server", "client-2 is no longer the leader"},
        Found{"updated-during-download", "5 allocations updated in place"},
        Found{"node-ready-behind-result", "the state is restored from a snapshot"},
        Found{"broken-job-on-full-nodes", "job gen-broken-4: cannot place 1 allocation"},
        Found{"turn-after-refused-stop", "refused: No cluster leader"},
        Found{"lost-before-its-verdict", "version 1: stop, lost (alloc is lost since its node is down)"},
        Found{"drained-while-disconnected", "drain of client-2 is complete"},
        Found{"renewed-as-it-expires", "namespace=prod-eu&lock-renew"},
        Found{"failed-after-return", "run, failed, healthy"},
        Found{"failed-while-drained", "stop, failed, migrating (alloc not needed as node is tainted)"},
        Found{"handover-turned-off", "the main task of gen-1.a[0] on client-1 crashes"},
        Found{"stop-on-impaired-node", "the disk of client-4 is full"},
        Found{"transfer-to-slow-disk", "server-2 is elected leader of term 5"},
        Found{"verdict-crosses-update", "1 allocation became unhealthy (Unhealthy because of failed task)"},
        Found{"placed-behind-lower-count", "gen-1.a[3] (a9f76095) on client-3, version 0: run, pending"},
        Found{"scaled-after-promotion", "version 2: run, pending, replaces"},
        Found{"reverted-without-drain", "job web is rolled back to version 0"},
        Found{"forgotten-servers", "server-3 receives nothing from the core from now on"},
        Found{"canaries-on-refused-node", "deployment of gen-1, version 2: Cancelled due to newer version of job"},
        Found{"update-after-cancelled-handover", "alloc not needed as its handover was cancelled"},
        Found{"role-deleted-during-login", R"("Name":"audit-ci","Type":"client","Policies":null,"Roles":null)"},
        Found{"poststop-keeps-volume", "3 task restarts (Exit Code: 1)"},
        Found{"poststop-keeps-plugin", "job gen-storage: 1 allocation stopped"},
        Found{"predecessor-on-purged-node", "give up client-3"},
        Found{"last-instance-beside-canary", "drain client-4 within 3600s"},
        Found{"registered-after-refusals", "job fleet: 8 of 8 running"},
        Found{"lost-on-drained-node", "stop, lost, migrating (alloc is lost since its node is down)"},
        Found{"turn-ends-before-plan", "client-1 is down, with 2 allocations"},
        Found{"poststop-outlasts-delay", "drain of client-1 is complete"},
        Found{"driver-crash-after-failure", "the plugin external of client-1 crashes"},
        Found{"lost-before-drain-deadline", "stop, lost, migrating (alloc is lost since its node is down)"},
        Found{"update-during-migration", "gen-2.a[1] (7794f317) on client-4, version 0: run, running, healthy"},
        Found{"failed-canary-loses-room", "version 1: run, failed, canary, healthy"},
        Found{"machine-back-as-new-node", "client-2 joins as a new node"},
        Found{"awaited-machine-is-new-node", "client-1 joins as a new node"},
        Found{"update-waits-for-machine", "job gen-3 is registered: 3 allocations wanted (version 2)"},
        Found{"service-moves-to-consul", "job gen-1: 1 allocation updated in place"},
        Found{"template-after-change-of-server", "the disk hangs on client-1"},
        Found{"unknown-group-promoted", "PUT /v1/deployment/promote/"},
        Found{"unmount-on-dead-node", "client-1 is down, with 6 allocations"},
        Found{"stopped-before-first-listing", "the agent of client-4 is stopped"},
        Found{"moved-after-refused-stop", "refused: the leader cannot write its log"},
        Found{"transfer-to-isolated-server", "server-2 is elected leader of term 4"},
        Found{"stalled-beside-vault-errors", "client-2 is down, with 2 allocations"},
        Found{"deployed-beside-unknown", "job gen-3: deployment of version 1 is successful"},
        Found{"services-of-purged-job", "purge gen-1"},
        Found{"preempted-for-refused-placement", "Preempted by alloc ID"},
        Found{"last-old-allocation-stops-serving", "the checks of gen-1.a[2] on client-2 fail"},
        Found{"disconnected-holds-distinct-property", "client-2: down, ineligible, draining"},
        Found{"sysbatch-cut-off-by-drain", "/drain"},
        Found{"stalled-behind-restarting-poststop", "job gen-1: 2 task restarts (Exit Code: 1)"},
        Found{"renewed-while-superseded", "the server of client-2 stops with the state of generation 0"},
        Found{"watched-host-volume", "job gen-storage: 3 of 3 running"},
        Found{"watched-csi-volumes", "job gen-storage (namespace shop): 1 allocation stopped"},
        Found{"watched-csi-plugin", "job gen-storage: 1 allocation stopped"},
        Found{"topology-with-unknown", "GET /v1/nodes/topology"},
        Found{"empty-node-returns-during-drain", "client-1 is back"},
        Found{"follow-up-behind-node-update", "the container engine of client-2 starts again"},
        Found{"pending-on-disconnected-node", "job gen-2: cannot place 1 allocation"},
        Found{"preemption-turned-on-during-plan", "turn preemption on"},
        Found{"new-version-during-paused-handover", "Deployment is paused"},
        Found{"blocked-again-before-collection", "(queued-allocs): canceled"},
        Found{"surplus-lost-with-its-node", "stop, lost, healthy (alloc not needed due to job update)"},
        Found{"canary-drained-beside-missing-instance", "1 allocation placed (1 replacement), 1 allocation stopped"},
        Found{"node-back-after-cancelled-deployment", "Cancelled because no node can run the job"},
        Found{"successor-collected-first", "removed: client-1"},
        Found{"saved-after-collection", "the state is restored from a snapshot"},
        Found{"repaired-before-promotion", "client-1 is down, with 1 allocation"},
        Found{"drained-before-lost-after", "client-2: disconnected, ineligible, draining"},
        Found{"stand-in-on-draining-node", "Failed due to progress deadline"},
        Found{"spare-canary-at-promotion", "version 1 is promoted"},
        Found{"repaired-in-earlier-pool", "Failed due to progress deadline"},
        Found{"ill-behind-failed-handover", "the checks of gen-1.a[1] on client-3 fail"},
        Found{"one-off-while-jobs-are-rejected", "are disabled by the scheduler configuration"},
        Found{"failed-version-without-node", "gen-4.a[2] (2c2b3505) on client-1, version 0: stop, complete"},
        Found{"sticky-work-done-while-away", "b[1] (e9415e7c) on client-1, version 0: run, complete"},
        Found{"verdict-after-restart", "client-1 is asked to leave"},
        Found{"failed-on-ineligible-node", "make client-1 ineligible"},
        Found{"update-behind-failed-instances",
              "deployment of gen-1, version 2: Deployment is running; a: 3 of 7 healthy"},
        Found{"update-behind-failed-instance-without-room",
              "deployment of gen-2, version 1: Deployment is running; a: 1 of 6 healthy"},
        Found{"reverted-to-preserved-count", "must not be greater than maximum count"},
        Found{"back-without-a-vote", "client-2 is back"},
        Found{"failed-constraint-during-drain",
              "gen-3.b[4] (b97d902b) on client-3, version 0: run, running, healthy, migrating"},
        Found{"failed-constraint-on-drained-node", "version 1: run, running, healthy, migrating"},
        Found{"room-held-until-promotion", "client-1 is asked to leave"},
        Found{"group-collected-while-unplaced", "removed: gen-3.a[0] (9e02ca8c)"},
        Found{"refilled-from-nothing", "gen-1.a[1] (32e78932) on client-3, version 0: run, running"},
        Found{"launched-during-import", "1m50.341s  job gen-1/periodic-1767225710 is launched"},
        Found{"watch-outlives-identity", "job db: 1 allocation placed (1 replacement), 1 allocation stopped"},
        Found{"sysbatch-on-late-node", "10.778s  the client has registered"}}) {
    const auto input = commands::read_replay_input(tests::source_dir() + "/tests/simulator/found/" + name + ".replay");
    ASSERT_TRUE(input.has_value()) << input.error();
    char* told = nullptr;
    std::size_t size = 0;
    RunOptions options = options_for(input->file.played);
    options.story = open_memstream(&told, &size);
    const RunResult result = input->subject().run(options);
    std::fclose(options.story);
    EXPECT_EQ(result.verdict, Verdict::held) << name << ": " << result.violations[0].what;
    EXPECT_NE(std::string_view(told).find(still), std::string_view::npos) << name;
    std::free(told);
  }
}

}  // namespace
}  // namespace simulator::search
