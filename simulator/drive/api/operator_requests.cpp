// What the operator sends. A write template is a script with one request on each line.
#include "simulator/drive/api/requests.hpp"

namespace simulator::api_users {
namespace {

constexpr Phrase operator_phrase_table[] = {
    {"space", "namespace=<default|default|prod>"},
    {"spaces", "namespace=<*|*|default|prod>"},
    {"all_spaces", "namespace=*"},
    {"store", "<data|sticky>"},
    {"running", "sim-api-<web|web|web|batch|system|cron>"},
    {"hex", "<0|1|2|3|4|5|6|7|8|9|a|b|c|d|e|f>"},

    {"lasting", "'Driver':'raw_exec','Config':{'command':'/bin/server','args':['<a|$unique|$unique>']}"},
    {"ending", "'Driver':'raw_exec','Config':{'command':'/bin/sim-api-<succeeds|fails>'}"},
    {"sized", "'Name':'work','Resources':{'CPU':<20|30>,'MemoryMB':<16|16|24|32|32|48|9999999>}"},
    {"retries", "'RestartPolicy':{'Attempts':<0|1>,'Delay':1000000000,'Mode':'fail'}"},
    {"versioned", "'Meta':{'value':'$unique'<|,'owner':'a\\tb\\\\c'>},'Priority':<50|55>"},
    {"web",
     "'Job':{'ID':'sim-api-web','Type':'service',@versioned,'TaskGroups':[{'Name':'web','Count':<1|2>,@retries,"
     "'Update':{'Canary':<0|1|1>,'AutoRevert':@bool,'HealthCheck':'<task_states|manual>','MinHealthyTime':500000000},"
     "'Services':[{'Name':'web','Provider':'nomad','Tags':['http']}],'Tasks':[{@sized,<@lasting|@lasting|@lasting|@"
     "ending>}]}]}"},
    {"run_web",
     "PUT /v1/job/sim-api-web?$space "
     "{@web<||,'PreserveCounts':true><||,'PreserveResources':true><|,'EvalPriority':70>}"},
    {"short_job",
     "'Type':'batch',@versioned,'TaskGroups':[{'Name':'web-batch','Count':<1|2>,@retries,'Tasks':[{@sized,@ending}]}]"},
    {"run_cron",
     "PUT /v1/job/sim-api-cron?$space {'Job':{'ID':'sim-api-cron','Periodic':{'Spec':'0 0 29 2 *'},@short_job}}"},
    {"scale_web", "PUT /v1/job/sim-api-web/scale?$space {'Target':{'Group':'web'},'Count':<0|1|2|3>}"},
    {"of_deployment", "$deployment {'DeploymentID':'$deployment'"},
    {"steer",
     "PUT "
     "/v1/deployment/<fail/@of_deployment|pause/@of_deployment,'Pause':<true|@bool>|promote/"
     "@of_deployment,<'All':true|'Groups':['web']>|"
     "allocation-health/@of_deployment,'<H|H|Unh>ealthyAllocationIDs':['$allocation']>}"},
    {"mounting",
     "'Type':'service',@versioned,'TaskGroups':[{'Count':1,'Update':{'MaxParallel':0},'Tasks':[{@sized,@lasting}]"},
    {"writer", "'AttachmentMode':'file-system','AccessMode':'single-node-writer'"},
    {"linux", "'LTarget':'\\u0024{attr.kernel.name}','RTarget':'linux'"},
    {"create_named",
     "PUT /v1/volume/host/<create "
     "{'Volume':{'PluginID':'mkdir'<|,'NodeID':'$node'|,'NodePool':'<default|all>'|,'Constraints':[{@linux,'Operand':'="
     "'}]>|"
     "register "
     "{'Volume':{'NodeID':'$node','HostPath':'/"
     "srv','CapacityBytes':1024>,<|'RequestedCapabilities':[{@writer}],>'Name':"},
    {"run_data",
     "PUT /v1/job/sim-api-data "
     "{'Job':{'ID':'sim-api-data',@mounting,'Name':'data','Volumes':{'v':{'Name':'v','Type':'host','Source':'data'}}}]}"
     "}"},
    {"run_sticky",
     "PUT /v1/job/sim-api-sticky "
     "{'Job':{'ID':'sim-api-sticky',@mounting,'Name':'sticky','Volumes':{'v':{'Name':'v','Type':'host','Source':'"
     "sticky','Sticky':true}}}]}}"},
    {"change_host",
     "<DELETE /v1/volume/host/$host<|?force=true>|PUT /v1/volume/host/create "
     "{'Volume':{'ID':'$host','Name':'$store','PluginID':'mkdir'}}>"},
    {"create_csi",
     "PUT /v1/volume/csi/disk/create "
     "{'Volumes':[{'ID':'disk','Name':'disk','PluginID':'sim-api','RequestedCapabilities':[{"
     "'AttachmentMode':'file-system','AccessMode':'single-node-<writer|writer|writer|reader-only>'}]}]}"},
    {"run_csi",
     "PUT /v1/job/sim-api-disk "
     "{'Job':{'ID':'sim-api-disk',@mounting,'Name':'disk','Volumes':{'v':{'Name':'v','Type':'csi','Source':'disk',@"
     "writer}}}]}}"},
    {"delete_csi", "DELETE /v1/volume/csi/disk<|?force=true|/delete>"},
    {"drain",
     "PUT /v1/node/$node/drain "
     "{'DrainSpec':{'Deadline':<2|60>000000000,'IgnoreSystemJobs':true},'Meta':{'why':'$unique'}}"},
    {"set_eligibility", "PUT /v1/node/$node/eligibility {<|'NodeID':'$node',>'Eligibility':'<|in>eligible'}"},

    {"job_test",
     "<<ID|Type|Status|TaskGroups.0.Name|%22/TaskGroups/0/"
     "Name%22|Meta.owner>@text_test|@meta_test|Priority@equals<50|55|-1>|Stop@equals@bool|"
     "Meta.owner@equals<%22a\\tb\\\\c%22|%60a%09b\\c%60>|<Periodic|TaskGroups.0.Update>+is+@negated<nil>|%22<*|dc1>%22+"
     "@negated<in>+Datacenters|"
     "TaskGroups.<0|1>.Services+is+@negated<empty>|"
     "<any|all>+TaskGroups+as+<g|_,g|i@gap,@gap<g>>@gap{@gap<g.Count@equals<1|2>|g.Name@text_test|<any|all>+g.Services+"
     "as+s+{s.Tags+@negated<contains>+<http|htt>+or+g.Count==2}>@gap}|"
     "any+TaskGroups+as+i,_+{i@equals<0|1>}>"},
    {"job_filter",
     "<@job_test|@job_test|@job_test|not+@job_filter|@negated(@gap@job_filter@joined@job_filter@gap)|@job_test@joined@"
     "job_filter>"},
    {"by_id", "<||&prefix=@hex>"},
    {"of_evaluations",
     "@by_id<|&job=$running><|&status=<complete|blocked|pending>><||&filter=TriggeredBy+@negated<contains>+job>"},
    {"context", "'Context':'<all|all|allocs|evals|deployment|jobs|nodes|host_volumes|volumes>'"},
    {"job_file",
     "variable `n` { default = 1 }\\njob `parsed` {\\ngroup `web` {\\ncount = var.n\\ntask `work` {\\ndriver = "
     "`exec`\\nconfig { command = `x` }\\n}\\n}\\n}"},
    {"invalid_job",
     "'Job':{'ID':'invalid',<'Type':'batch'|'Type':'x',@group|'Priority':101,@batch|'Periodic':{'Spec':'x'},@batch|'"
     "TaskGroups':[{'Name':'a'<|,'Count':-1,@task>}]>}"},
};

constexpr bool malformed = true;

constexpr Template operator_template_table[] = {
    {"services", 4, "@run_web\n@steer"},
    {"services", 4, "@run_web\n@run_web\n@steer\n@steer"},
    {"services", 2, "PUT /v1/job/sim-api-batch?$space {'Job':{'ID':'sim-api-batch',@short_job}}"},
    {"services", 1, "@run_cron\nPUT /v1/job/sim-api-cron/hold?$space\nPUT /v1/job/sim-api-cron/release?$space"},
    {"services", 1, "@run_cron\nPUT /v1/job/sim-api-<cron|cron|cron|web>/periodic/force?$space"},
    {"services", 2,
     "PUT /v1/job/sim-api-system?$space "
     "{'Job':{'ID':'sim-api-system','Type':'<system|system|sysbatch>',@versioned,'TaskGroups':[{'Name':'web','Count':1,"
     "'Services':[{'Name':'web','Provider':'nomad','Tags':['http']}],'Tasks':[{@sized,@lasting}]}]}}"},
    {"services", 4, "@run_web\n@scale_web\n@scale_web\n@scale_web"},
    {"services", 2, "PUT /v1/job/sim-api-<web|system>/scale?$space {'Target':{'Group':'web'},'Count':<0|1|2|3>}"},
    {"services", 2, "DELETE /v1/job/$running?$space<|&purge=true>"},
    {"services", 2, "PUT /v1/<job/$running/evaluate?$space|node/$node/evaluate>"},
    {"services", 2, "PUT /v1/allocation/$allocation/stop<|?no_shutdown_delay=true>"},

    {"storage", 4, "@create_named'sticky'}}\n@run_sticky\n@change_host"},
    {"storage", 2, "@create_named'data'}}\n@run_data\n@change_host"},
    {"storage", 3, "@create_csi\n@run_csi\n@delete_csi"},
    {"storage", 2, "DELETE /v1/job/sim-api-$store<|?purge=true>\n@change_host"},
    {"storage", 1, "DELETE /v1/job/sim-api-disk<|?purge=true>\n@delete_csi"},
    {"storage", 2, "<DELETE /v1/volumes/claim/$claim|PUT /v1/allocation/$allocation/stop>"},

    {"maintenance", 2,
     "<@drain|@drain|@set_eligibility>\n<@set_eligibility|PUT /v1/node/$node/drain {}>\nPUT /v1/node/$node/drain "
     "{'MarkEligible':true}"},
    {"maintenance", 2,
     "PUT /v1/operator/scheduler/configuration {'PauseEvalBroker':<true|@bool>}\n"
     "DELETE /v1/evaluations {'EvalIDs':['$evaluation']}\nPUT /v1/operator/scheduler/configuration {}"},

    {"views", 10, "GET /v1/jobs?$spaces&filter=@gap@job_filter@gap@pages"},
    {"views", 2,
     "GET "
     "/v1/"
     "allocations?$spaces@by_id<|&task_states=@bool><|&filter=<ClientStatus==running|any+TaskStates+as+_,t+{t.Failed==@"
     "bool}>>@pages"},
    {"views", 3, "GET /v1/evaluations<?$spaces@pages|/count?$spaces>@of_evaluations"},
    {"views", 2, "GET /v1/<deployments|nodes>?$spaces@by_id<|&filter=Status@equals<running|ready>>@pages"},
    {"views", 3,
     "GET "
     "/v1/"
     "volumes<?type=host<|&node_id=<$node|x>|&node_pool=<default|x>|&prefix=<da|@hex>>|?type=csi<|&plugin_id=<sim-api|"
     "x>>|"
     "/claims?<job_id=sim-api-$store|task_group=$store|volume_name=$store|prefix=@hex>>&$spaces"},
    {"views", 6,
     "GET "
     "/v1/<allocation/$allocation|evaluation/$evaluation<|?related=true>|deployment/$deployment|volume/<host/$host|csi/"
     "disk>?$space>"},
    {"views", 6,
     "GET "
     "/v1/job/$running/<<allocations|deployments>?all=true&|evaluations?|deployment?|summary?|scale?|services?>$space"},
    {"views", 2,
     "GET "
     "/v1/<node/$node/allocations?$spaces|<evaluation/$evaluation/allocations|allocation/$allocation/"
     "services>?namespace=*>"},
    {"views", 1, "GET /v1/node/pool/<default/<nodes|jobs>|all/nodes>?namespace=*"},
    {"views", 1, "GET /v1/services?$spaces"},
    {"views", 1, "GET /v1/deployment/allocations/$deployment?namespace=*"},
    {"views", 2, "GET /v1/service/web?$space<|&choose=<1|2>%7Ckey>"},
    {"views", 2, "GET /v1/jobs/statuses?$spaces<|&include_children=@bool>"},
    {"views", 1,
     "PUT /v1/jobs/statuses?namespace=* "
     "{'Jobs':[{'ID':'@running','Namespace':'default'}<|,{'ID':'@running','Namespace':'prod'}>]}"},
    {"views", 3,
     "GET "
     "/v1/jobs/"
     "health?$spaces&<job=$running|parent=sim-api-cron|search=<WEB|s|i-s>|type=<service|batch|periodic>|node_pool=<"
     "default|x>|health=<healthy|deploying|failing>>"},
    {"views", 4, "GET /v1/<overview?$spaces|nodes/topology?<|jobs=true&>$all_spaces>"},
    {"views", 2, "PUT /v1/search?$spaces {@context,'Prefix':'<|@hex|sim-api-s>'}"},
    {"views", 3, "PUT /v1/search/fuzzy?$spaces {@context,'Text':'<web|WE|api|or|at|ev|er|st>'}"},
    {"views", 1, "PUT /v1/validate/job {<@web|@invalid_job>}"},
    {"views", 1, "PUT /v1/jobs/parse {'JobHCL':'@job_file','Canonicalize':@bool<|,'Variables':'n=<2|3>'>}"},
    {"views", 1, "PUT /v1/job/sim-api-web/plan?$space {@web,'Diff':@bool}"},

    {"views", 3, "GET /v1/<jobs|evaluations/count|nodes>?filter=@bad_filter", malformed},
    {"views", 1,
     "GET "
     "/v1/"
     "jobs?filter=<Nothing==1|Priority<==x|==1.5|+is+empty|+contains+5|+matches+x>|Stop==x|TaskGroups==x|any+ID+as+x+{"
     "x==1}>",
     malformed},
    {"views", 1,
     "GET "
     "/v1/<service/web?choose=<1|x%7Ck|1%7C|1x%7Ck>|allocations?task_states=x|jobs/"
     "statuses?include_children=x|volumes?type=x|<node|allocation|evaluation|deployment>/x>",
     malformed},
    {"views", 2,
     "PUT /v1/<jobs/statuses {<|'Jobs':<[]|1|[1]|[{'<ID|Namespace>':1}]>>}|search<|/fuzzy> "
     "{'Text':'web','Context':<'x'|1>}|search/fuzzy {'Text':<'w'|1>}|"
     "jobs/parse {'JobHCL':<1|'job {'|'@job_file',<'Variables':<1|'n='>|'Canonicalize':1>>}|job/invalid<|/plan> "
     "{@invalid_job}>",
     malformed},
    {"views", 2,
     "PUT /v1/job/sim-api-web< "
     "{@web,<'<PreserveCounts|PreserveResources|EnforceIndex|EvalPriority|Submission>':'x'|'<Region|Namespace>':1|"
     "'EnforceIndex':true,'JobModifyIndex':<-1|'x'>|'Submission':{<'Source':1|'VariableFlags':<1|{'a':1}>>}>}|/plan "
     "{@web,'Diff':1}|"
     "/scale {'Target':{'Group':<1}|'web','Job':<1|'x'>}|'web'},'<Count|Message|Error|JobModifyIndex>':[]>}>",
     malformed},
    {"views", 2,
     "PUT /v1/node/$node/<eligibility {'Eligibility':<1|'x'|'eligible','NodeID':<1|'x'>>}|"
     "drain "
     "{<'NodeID':<1|'x'>|'MarkEligible':1|'Meta':<1|{'a':1}>|'DrainSpec':<1|{'<Deadline|IgnoreSystemJobs>':[]}>>}>",
     malformed},
    {"views", 2,
     "PUT /v1/deployment/<pause/$deployment "
     "{<|'DeploymentID':<1|'x'>>|pause/@of_deployment,'Pause':1|unblock/@of_deployment|"
     "promote/@of_deployment<|,'All':1|,'Groups':<1|[1]>>|allocation-health/"
     "@of_deployment<|,'<H|Unh>ealthyAllocationIDs':<1|[1]>>>}",
     malformed},
    {"views", 1,
     "DELETE /v1/<evaluations {<|'EvalIDs':<1|[1]>|'Filter':<1|'('|'ID == "
     "x','EvalIDs':['$evaluation']>>}|volume/<host/$host|csi/disk>?force=x>",
     malformed},
    {"views", 2,
     "PUT /v1/volume/host/<register "
     "{'Volume':{'Name':'bad',<'HostPath':'/srv'|'NodeID':'$node'<|,'HostPath':'srv'|,'HostPath':'/"
     "srv','CapacityBytes':-1>>|"
     "create "
     "{'Volume':{'Name':'bad','PluginID':'mkdir',<'Namespace':'x'|'ID':'$host'|<|'NodeID':'$node',>'Constraints':[{@"
     "linux,'Operand':'<!=|distinct_hosts>'}]>>}}",
     malformed},
};

}  // namespace

std::span<const Phrase> operator_phrases() { return operator_phrase_table; }
std::span<const Template> operator_templates() { return operator_template_table; }

}  // namespace simulator::api_users
