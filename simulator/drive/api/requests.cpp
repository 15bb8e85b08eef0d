#include "simulator/drive/api/requests.hpp"

#include <algorithm>
#include <vector>

namespace simulator::api_users {
namespace {

// There are few names, and some are prefixes of others, so that requests collide.
constexpr Phrase phrases[] = {
    {"ns", "<default|default|prod|prod-eu>"},
    {"new_ns", "<prod|prod-eu|test>"},
    {"in", "namespace=$ns"},
    {"any_ns", "namespace=<$ns|*>"},
    {"path", "<app|app/db|app/web|apple|nomad/jobs/web>"},
    {"pool", "<gpu|gpu-big|edge_1>"},
    {"policy", "<dev|dev|dev-ops|dev-ops|audit|anonymous>"},
    {"role_name", "<reader|writer|admin>"},
    {"method", "<sso|sso-eu>"},
    {"job", "sim-api-job<|-tagged>"},
    {"setting", "<scheduler|autopilot>"},
    {"disk", "<disk|disk-2|scratch>"},
    {"version", "<0|0|1|1|2|3|5|7>"},
    {"bool", "<false|true>"},
    {"pages", "<||&per_page=<1|2|3>><||&reverse=true>"},
    {"gap", "<|+|%09%0D%0A>"},
    {"negated", "<|not+>"},
    {"equals", "@gap<==|!=>@gap"},
    {"joined", "+<and|or>+"},
    {"word", "<prod|gpu|dev|e|web|service|running>"},
    {"literal", "<%22@word%22|%60@word%60|@word>"},
    {"text_test",
     "<@equals@literal|+@negated<contains>+@literal|+@negated<matches>+%22<|^>@word<|%24>%22|+is+@negated<empty>>"},
    {"meta_test",
     "<Meta+is+@negated<empty>|<owner|%22tier%22>+@negated<in>+Meta|Meta<.tier|[%22tier%22]|[%60owner%60]><@equals<2|2."
     "5>|+is+empty>|"
     "<any|all>+Meta+as+<k+{k@equals<owner>}|k,v+{v==2@joined<k>!=tier}>>"},
    {"name_test",
     "@negated<Name@text_test|@literal+@negated<in>+Name|@negated(%22/Name%22@text_test@joined<Name>@text_test)>"},
    {"bad_filter",
     "<ID|ID==|ID=x|==x|ID+is|ID+is+not|ID+contains|x+in|x+not+ID|x+in+1|not+|(ID==x|ID==x)|()|ID==x+<and|or>+|ID==x+"
     "ID==x|ID==x+andID==x|"
     "ID==<%22x|%60x|%22\\q%22|1x|-|%22%FF%22>|ID+matches+%22(%22|ID<.|[x]|[%22x%22>==x|%22ID%22==x|"
     "any+Meta+<{ID==x}|as+<{ID==x}|k,{ID==x}|k+ID==x}|k+{ID==x|k+{}>>>"},
    {"by_name", "<||&prefix=<d|p|gpu|dev-|prod-|sso->|&filter=@name_test<|+<and|or>+@name_test>>@pages"},
    {"meta", "<|,'Meta':{'owner':'$unique'<|,'tier':'2'>}>"},
    {"items", "'Items':{'value':'$unique'<|,'extra':'x'>}"},
    {"variable", "/v1/var/$path?@in"},
    {"x_sixteen", "xxxxxxxxxxxxxxxx"},
    {"longest_name", "@x_sixteen@x_sixteen@x_sixteen@x_sixteen@x_sixteen@x_sixteen@x_sixteen@x_sixteen"},
    {"longest", "@longest_name@longest_name"},
    {"about", "'Description':'<$unique|$unique|$unique|$unique|@longest>'"},
    {"too_long", "'Description':'@longest-'"},

    {"level", "`policy`:`<write|read|write|read|deny>`"},
    {"capability",
     "`<list-jobs|read-job|submit-job|deny|<register|revert|deregister|purge|evaluate|plan|stable>-job|<dispatch|scale|"
     "parse>-job|tag-job-version|read-job-scaling|list-scaling-policies|read-<logs|fs>|alloc-<exec|lifecycle>|<fail|"
     "pause|promote>-deployment|csi-<write|read|list|mount>-volume|host-volume-<create|register|read|write|delete>>`"},
    {"path_rule",
     "{`capabilities`:[<`read`,`write`,`destroy`|`read`,`write`|`read`|`write`|`list`|`list`,`destroy`|`read`,`deny`>]"
     "}"},
    {"paths", "`variables`:{`path`:{`<*|*|app*|app>`:@path_rule<|,`<app/*|app/db|*/web|a*e>`:@path_rule>}}"},
    {"ns_rule",
     "{<@level|@level|`policy`:`scale`|<|`policy`:`read`,>`capabilities`:[@capability]|`capabilities`:[@capability,@"
     "capability,@capability]><,@paths|,@paths|>}"},
    {"pool_rule", "{<@level|`capabilities`:[`<read|write|delete>`]>}"},
    {"rules",
     "{`namespace`:{`<*|default>`:@ns_rule<|,`<prod|prod*|*-eu|p*d*>`:@ns_rule>}<|,`node_pool`:{`<*|gpu>`:@pool_rule<|,"
     "`<gpu*|*_1>`:@pool_rule>}><|,`host_volume`:{`<*|data|logs>`:{@level}}><|,`node`:{@level}><|,`agent`:{@level}><|,`"
     "plugin`:{<@level|`policy`:`list`>}><|,`operator`:{<@level|`capabilities`:[`<snapshot-save|keyring-<read|rotate|"
     "delete>>`]>}>}"},
    {"role_fields", "'Name':'$role_name',@about,'Policies':[{'Name':'<dev|audit>'}<|,{'Name':'dev-ops'}>]"},
    {"links",
     "<'Policies':['$policy']|'Policies':['dev','<dev-ops|audit>']|'Roles':[{'ID':'$role'}]<|,'Policies':['audit']>>"},
    {"client", "'Type':'client',@links"},
    {"token_fields",
     "'Name':'$unique','Global':<false|false|false|true>,<@client|@client|@client|@client|'Type':'management'><||,'"
     "ExpirationTTL':'<5|20|20>s'>"},
    {"jwt", "'Type':'JWT','Config':{'JWKSURL':'https://login.test/$unique','BoundAudiences':['nomad']}"},
    {"oidc",
     "'Type':'OIDC','Config':{'OIDCDiscoveryURL':'https://"
     "login.test','OIDCClientID':'$unique','OIDCClientSecret':'hidden'}"},
    {"binding_fields",
     "'Description':'$unique','AuthMethod':'$method','BindType':'<policy|role>','BindName':'$policy'<|,'Selector':'dev "
     "in list.groups'>"},

    {"leeways", "<|,'ClockSkewLeeway':'<20s|-1s>'><|,'ExpirationLeeway':'10s'><|,'NotBeforeLeeway':'10s'>"},
    {"login_method",
     "PUT /v1/acl/auth-method {'Name':'ci','Type':'JWT','TokenLocality':'<local|global>','MaxTokenTTL':'<20|5>s',"
     "'TokenNameFormat':'\\u0024{<auth_method_type|value.team>}-\\u0024{auth_method_name}','Config':{'"
     "JWTValidationPubKeys':['$public_key'],"
     "'SigningAlgs':[<'EdDSA'|'EdDSA'|'EdDSA'|'RS256','EdDSA'|'EdDSA','ES256'|<'RS256'|>>]<|,'BoundAudiences':['nomad',"
     "'other']><|,'BoundIssuer':['ci']>@leeways,"
     "'ClaimMappings':{'team':'team','/org/level':'level'},'ListClaimMappings':{'groups':'groups'}}}"},
    {"login_rule",
     "PUT /v1/acl/binding-rule {'AuthMethod':'ci','BindType':<'policy','BindName':'<$policy|\\u0024{<value.team| "
     "value.team >}<|-ops>>'<|,@selector>|"
     "'role','BindName':'$role_name'<|,@selector>|'management','Selector':'value.level == 3 and ops in list.groups'>}"},
    {"selector", "'Selector':'<<dev|7> <|not >in list.groups|value.level <==|!=> <3|true>|list.groups is empty>'"},
    // No time is within five seconds of a limit.
    {"claims",
     "{'team':'<dev|Dev|audit|none>'<,'aud':'nomad'|,'aud':'other'|,'aud':['x','nomad']|<|,'aud':<'x'|['x']>>><,'iss':'"
     "ci'|,'iss':'ci'|,'iss':'ci'|<|,'iss':'x'>>"
     "<|,'org':{'level':<3|true|'3'|null>}><|,'groups':<['dev','ops']|'ops'|[7]|[]>>"
     "<,'iat':-5,'exp':300|,'nbf':-5,'exp':45|<|,'iat':@offset><|,'nbf':@offset><|,'exp':@offset>|,'<iat|nbf|exp>':@"
     "offset>}"},
    {"offset", "<-|><5|45|100|185|300>"},

    {"task", "'Tasks':[{'Name':'work','Driver':'<raw_exec|exec>','Config':{'command':'/bin/true'}}]"},
    {"group",
     "'TaskGroups':[{'Name':'work','Count':<1|2|3>,@task<|,'Scaling':{'Min':1,'Max':3,'Enabled':@bool}><|||,'Volumes':{"
     "'data':{'Name':'data','Type':'host','Source':'data','ReadOnly':@bool}}>}]"},
    {"batch", "'Type':'batch','Datacenters':['nowhere'],@group"},
    {"job_spec",
     "'Job':{'ID':'$job','Name':'$job','Namespace':'$ns','Priority':<50|1|100>,'Meta':{'value':'$unique'},@batch}"},
    {"target", "'Target':{'Group':'work'},'Message':'$unique'"},
    {"access",
     "'RequestedCapabilities':[{'AttachmentMode':'<file-system|block-device>','AccessMode':'single-node-<writer|reader-"
     "only>'}]"},
    {"topic", "topic=<Variable|Variable|Job|*|*|Variable:$path|Job:$job|NodePool|Node|ACL<Token|Policy|Role>>"},
};

constexpr bool invalid = true;

constexpr Template template_table[] = {
    {"variables", 10, "GET @variable"},
    {"variables", 12, "PUT @variable<||&cas=$index|&cas=$index|&cas=0> {@items}"},
    {"variables", 1, "PUT /v1/var/$path {'Namespace':'$ns',@items}"},
    {"variables", 4, "DELETE @variable<|&cas=$index|&cas=0>"},
    {"variables", 6, "GET /v1/vars?@any_ns<|&prefix=<app|app/|n>><||&filter=Path+<!=|contains>+%22app%22>@pages"},
    {"variables", 1, "PUT /v1/search<|/fuzzy>?@any_ns {'Context':'vars','Prefix':'<|app/|app>','Text':'<web|PP>'}"},
    {"variables", 1,
     "PUT <@variable "
     "<{}|{'Items':{'a':1}}|{'Items':[]}|{|{@items,'Lock':{'TTL':'15s'}}>|<@variable&cas=x|/v1/var/<nomad|nomad/"
     "x|nomad/job-templates|a.b|@longest_name-|app?namespace=*>> {@items}>",
     invalid},
    {"variables", 1, "GET /v1/vars?<per_page=x|index=x|wait=x|wait=-1s|filter=Path+==>", invalid},

    {"locks", 6,
     "PUT @variable&lock-acquire {'Lock':{'ID':'$unique','TTL':'<10|14>s','LockDelay':'<1|6>s'}<|,@items>}"},
    {"locks", 8, "PUT @variable&lock-<renew|renew|release> {'Lock':{'ID':'$lock'}}"},
    {"locks", 3, "PUT @variable<|&cas=$index> {<|'Lock':{'ID':'$lock'},>@items}"},
    {"locks", 5, "<GET|GET|GET|DELETE> @variable"},
    {"locks", 1,
     "PUT @variable&lock-<acquire {'Lock':{<'TTL':'<9s|25h|x>'|'LockDelay':'-1s'>}}|acquire&<cas=0|lock-renew> "
     "{}|<release|renew> {}|release {'Lock':{'ID':'$lock'},@items}>",
     invalid},

    {"keys", 3, "PUT /v1/operator/keyring/rotate<|?full=true>"},
    {"keys", 2, "GET /v1/operator/keyring/keys"},
    {"keys", 2, "DELETE /v1/operator/keyring/key/$key<|?force=true>"},
    {"keys", 4, "<GET @variable|PUT @variable {@items}>"},

    {"namespaces", 5,
     "PUT /v1/namespace<|/$new_ns> "
     "{'Name':'$new_ns',@about@meta<||,'Capabilities':{'<En|Dis>abledTaskDrivers':['exec']}>}"},
    {"namespaces", 2, "DELETE /v1/namespace/$new_ns"},
    {"namespaces", 6, "GET /v1/namespace</$new_ns|/$ns|s?@by_name|s?<@by_name|filter=@negated@meta_test>>"},
    {"namespaces", 1, "PUT /v1/search<|/fuzzy> {'Context':'namespaces','Prefix':'<|prod>','Text':'<ro|EU>'}"},
    {"namespaces", 1,
     "<DELETE /v1/namespace/default|PUT /v1/namespace</prod {'Name':'test'}| {'Name':'<|a_b|@longest_name->'}| "
     "{'Name':'prod',<@too_long|'Quota':'q'|'NodePoolConfiguration':{'Allowed':['a'],'Denied':['b']}>}>>",
     invalid},

    {"pools", 5,
     "PUT /v1/node/pool</$pool|s> "
     "{'Name':'$pool',@about@meta<|,'SchedulerConfiguration':{'SchedulerAlgorithm':'<spread|binpack>'}>}"},
    {"pools", 2, "DELETE /v1/node/pool/$pool"},
    {"pools", 6, "GET /v1/node/pool</$pool|s?<@by_name|filter=@negated@meta_test>>"},
    {"pools", 1, "PUT /v1/search<|/fuzzy> {'Context':'node_pools','Prefix':'<|gpu>','Text':'<pu|E_>'}"},
    {"pools", 1,
     "<DELETE /v1/node/pool/<all|default>|PUT /v1/node/pool</gpu {'Name':'edge_1'}|s "
     "{'Name':'<|all|default|a.b|@longest_name->'}|s "
     "{'Name':'gpu',<@too_long|'NodeIdentityTTL':'1s'|'SchedulerConfiguration':{'SchedulerAlgorithm':'x'}>}>>",
     invalid},

    {"policies", 8, "PUT /v1/acl/policy/$policy {'Name':'$policy',@about,'Rules':'<@rules|@hcl_rules>'}"},
    {"policies", 1, "DELETE /v1/acl/policy/$policy"},
    {"policies", 4, "GET /v1/acl/polic<y/$policy|ies?@by_name>"},
    {"policies", 1,
     "PUT /v1/acl/policy/dev "
     "{'Name':<'audit','Rules':'@rules'|'dev','Rules':'@rules',<@too_long|'JobACL':{'<JobID|Group|Task>':'x'}>>}",
     invalid},
    {"policies", 1,
     "PUT /v1/acl/policy/dev {'Name':'dev','Rules':'<{|# empty|nodes {}|node {}|agent { policy = `list` }|namespace "
     "`<a_b|>` {}|operator { capabilities = [`write`] }|operator {}\\noperator {}|namespace `a` { <policy = "
     "`x`|capabilities = <[`x`]|`deny`>|variables {<| path `</a|>` {} >}> }>'}",
     invalid},

    {"roles", 5, "PUT /v1/acl/role< {|/$role {'ID':'$role',>@role_fields}"},
    {"roles", 1, "DELETE /v1/acl/role/$role"},
    {"roles", 4, "GET /v1/acl/role</$role|/name/$role_name|s?@pages>"},
    {"roles", 1,
     "PUT /v1/acl/role</$role {@role_fields}| {'Name':'empty'}| "
     "{<'Name':'a_b'|'Name':'long',@too_long>,'Policies':[{'Name':'dev'}]}>",
     invalid},

    {"tokens", 8, "PUT /v1/acl/token< {|/$token {'AccessorID':'$token',>@token_fields}"},
    {"tokens", 3, "PUT /v1/acl/token/$token {'AccessorID':'$token','Name':'$unique','Global':false,@client}"},
    {"tokens", 3, "DELETE /v1/acl/token/$token"},
    {"tokens", 6, "GET /v1/acl/token</self|/$token|s?<|&global=true>@pages>"},
    {"tokens", 3, "PUT /v1/acl/token/onetime<|/exchange {'OneTimeSecretID':'$one_time'}>"},
    {"tokens", 1,
     "PUT /v1/acl/token "
     "{<'Type':'<client|x>'|'Type':'management',@links|@client,<'ExpirationTTL':'<1ms|25h|-5s>'|'Name':'@longest-'|'"
     "AccessorID':'x'>>}",
     invalid},

    {"methods", 4,
     "PUT /v1/acl/auth-method<|/$method> "
     "{'Name':'$method','Default':@bool,'TokenLocality':'<local|global>','MaxTokenTTL':'<1|24>h0m0s',<@jwt|@oidc>}"},
    {"methods", 3, "PUT /v1/acl/binding-rule< {|/$binding {'ID':'$binding',>@binding_fields}"},
    {"methods", 2, "DELETE /v1/acl/<auth-method/$method|binding-rule/$binding>"},
    {"methods", 6, "GET /v1/acl/<auth-method</$method|s?@by_name>|binding-rule</$binding|s?@pages>>"},
    {"methods", 1,
     "PUT /v1/acl/auth-method "
     "{'Name':'bad','TokenLocality':<'x','MaxTokenTTL':'1h',@jwt|'local','MaxTokenTTL':<'<25h|1ms>',@jwt|'1h','Type':'<"
     "x|JWT|OIDC>'>>}",
     invalid},
    {"methods", 1,
     "PUT /v1/acl/binding-rule "
     "{'AuthMethod':'$method','BindType':<'<|x|role|policy>'|'management',<'BindName':'x'|'Selector':'a "
     "=='|@too_long>>}",
     invalid},

    {"logins", 2, "@login_method"},
    {"logins", 3, "<@login_rule|@login_rule|DELETE /v1/acl/binding-rule/$binding>"},
    {"logins", 10, "PUT /v1/acl/login {'AuthMethodName':'ci','LoginToken':'@signed_claims'}"},
    {"logins", 1,
     "PUT /v1/acl/login {'AuthMethodName':<'ci'<|,'LoginToken':'<x|a.b.c>'>|'<|x>','LoginToken':'@signed_claims'>}",
     invalid},

    {"jobs", 14,
     "PUT /v1/job/$job<|?@in> "
     "{@job_spec<||,'EnforceIndex':true,'JobModifyIndex':<$index|$index|0>><||,'PreserveCounts':true><|,'Submission':{'"
     "Source':'$unique','Format':'hcl2'}>}"},
    {"jobs", 2, "DELETE /v1/job/$job?@in<|&purge=@bool>"},
    {"jobs", 3,
     "PUT /v1/job/$job/revert<?@in {| "
     "{'Namespace':'$ns',>'JobID':'$job','JobVersion':@version<||,'EnforcePriorVersion':@version>}"},
    {"jobs", 6,
     "PUT /v1/job/sim-api-job/scale?@in "
     "{@target,<'Count':<1|2|3|0|4><||,'JobModifyIndex':$index>|'Count':<2|3>|'Error':@bool>}"},
    {"jobs", 2,
     "PUT /v1/job/sim-api-job-tagged/stable?@in "
     "{'JobID':'sim-api-job-tagged','JobVersion':@version,'Stable':<true|@bool>}"},
    {"jobs", 2, "PUT /v1/job/sim-api-job-tagged/versions/golden/tag?@in {'Version':@version,'Description':'$unique'}"},
    {"jobs", 1, "DELETE /v1/job/sim-api-job-tagged/versions/golden/tag?@in"},
    {"jobs", 1, "PUT /v1/job/$job/plan {@job_spec,'Diff':true}"},
    {"jobs", 12, "GET /v1/job/$job<?|?|/versions?<|diffs=true&>|/scale?|/summary?|/submission?version=@version&>@in"},
    {"jobs", 4, "GET /v1/jobs?@any_ns&meta=true&prefix=sim-api-job<||-><||&filter=Namespace+!=+%22prod%22>@pages"},
    {"jobs", 1, "GET /v1/scaling/policies?@in&job=$job"},
    {"jobs", 1, "PUT /v1/search?@any_ns {'Context':'jobs','Prefix':'sim-api-job<|->'}"},
    {"jobs", 2,
     "PUT /v1/job/$job<-other {@job_spec}| "
     "{<|@job_spec,'EvalPriority':<101|-1>|'Job':{'ID':'$job',<'Priority':101|'NodePool':'none'>,@batch}>}|/scale?@in "
     "{<'Count':1|'Target':{'Group':'x'}|@target,'Count':<-1|1,'Error':true|9999999>>}|/<revert|stable>?@in "
     "{'JobID':'<|x>'}>",
     invalid},

    {"dispatch", 3,
     "PUT /v1/job/sim-api-parent?@in "
     "{'Job':{'ID':'sim-api-parent','Meta':{'value':'$unique'},'ParameterizedJob':{'Payload':'<optional|required|"
     "forbidden>','MetaRequired':['value'],'MetaOptional':['extra']},@batch}}"},
    {"dispatch", 6,
     "PUT /v1/job/sim-api-parent/dispatch?@in&idempotency_token=<a|b|$unique> "
     "{'Meta':{'value':'$unique'<|,'extra':'x'>}<|,'Payload':'aGVsbG8='>}"},
    {"dispatch", 1, "DELETE /v1/job/sim-api-parent?@in"},
    {"dispatch", 2, "GET /v1/job/$child?@in"},
    {"dispatch", 1,
     "PUT /v1/job/sim-api-parent/dispatch?@in {<|'Meta':{'value':'x'<,'other':'x'}|},'Priority':101|},'Payload':'!'>>}",
     invalid},

    {"settings", 4, "GET /v1/operator/$setting/configuration"},
    {"settings", 4,
     "PUT /v1/operator/scheduler/configuration<|?cas=$index> "
     "{'SchedulerAlgorithm':'<binpack|spread>','MemoryOversubscriptionEnabled':@bool,'RejectJobRegistration':<false|@"
     "bool>,'PreemptionConfig':{'BatchSchedulerEnabled':@bool}}"},
    {"settings", 2,
     "PUT /v1/operator/autopilot/configuration<|?cas=$index> "
     "{'MaxTrailingLogs':<250|300|400>,'ServerStabilizationTime':'<10|11>s'}"},
    {"settings", 1, "PUT /v1/operator/$setting/configuration<?cas=x {}| {'SchedulerAlgorithm':'x'}>", invalid},

    {"host-volumes", 3, "PUT /v1/volume/host/create?@in {'Volume':{'Name':'$unique','PluginID':'mkdir',@access}}"},
    {"host-volumes", 4, "<GET|DELETE> /v1/volume/host/$volume?@in"},
    {"host-volumes", 3, "GET /v1/volumes?type=host&@any_ns@pages"},
    {"host-volumes", 1,
     "PUT /v1/volume/host/create?@in "
     "{'Volume':{'PluginID':'mkdir'<|,'Name':'bad',<'ID':'x'|'NodeID':'x'|'NodePool':'x'|'RequestedCapacityMinBytes':<-"
     "1|5>|'RequestedCapabilities':[{<|'AttachmentMode':'file-system'>}]>>}}",
     invalid},

    {"csi-volumes", 4,
     "PUT /v1/volume/csi/$disk?@in "
     "{'Volumes':[{'ID':'$disk','Name':'$disk','ExternalID':'$disk','PluginID':'sim-api','Context':{'value':'$unique'},"
     "@access}]}"},
    {"csi-volumes", 4, "<GET|GET|DELETE> /v1/volume/csi/$disk?@in"},
    {"csi-volumes", 3, "GET /v1/volumes?type=csi&@any_ns<|&prefix=disk>@pages"},
    {"csi-volumes", 1,
     "PUT /v1/volume/csi/$disk?@in "
     "{'Volumes':[<|{'ID':'$disk',<@access|'PluginID':'sim-api'<|,@access,<'RequestedCapacityMin':-1|'CloneID':'a','"
     "SnapshotID':'b'>>>}>]}",
     invalid},

    {"snapshots", 3, "<GET|PUT> /v1/operator/snapshot"},
    {"streams", 6, "GET /v1/event/stream?@any_ns&@topic<|&@topic><|&index=$index>"},
    {"permissions", 25, "$probe@in {}"},
};

constexpr Template first_table[] = {
    {"", 1, "PUT /v1/namespace {'Name':'prod'}"},
    {"", 1, "PUT /v1/namespace {'Name':'prod-eu'}"},
    {"", 1, "PUT /v1/acl/policy/dev {'Name':'dev','Rules':'@rules'}"},
    {"", 1, "PUT /v1/acl/policy/dev-ops {'Name':'dev-ops','Rules':'<@rules|@hcl_rules>'}"},
    {"", 1, "PUT /v1/acl/policy/audit {'Name':'audit','Rules':'@rules'}"},
    {"", 1, "PUT /v1/acl/role {@role_fields}"},
    {"", 1, "PUT /v1/acl/token {'Name':'$unique','Global':false,@client}"},
    {"", 1, "PUT /v1/acl/token {'Name':'$unique','Global':false,@client}"},
    {"", 1, "PUT /v1/acl/token {@token_fields}"},
    {"logins", 1, "@login_method"},
    {"logins", 1, "@login_rule"},
};

constexpr std::string_view final_table[] = {
    "/v1/vars?namespace=*",
    "/v1/jobs?namespace=*&meta=true&prefix=sim-api-job",
    "/v1/namespaces",
    "/v1/node/pools",
    "/v1/acl/policies",
    "/v1/acl/roles",
    "/v1/acl/tokens",
    "/v1/acl/auth-methods",
    "/v1/acl/binding-rules",
    "/v1/operator/scheduler/configuration",
    "/v1/operator/autopilot/configuration",
    "/v1/operator/keyring/keys",
    "/v1/volumes?type=host&namespace=*",
    "/v1/volumes?type=csi&namespace=*",
};

const Phrase* find_phrase(std::string_view name) {
  for (const auto table : {std::span<const Phrase>(phrases), operator_phrases()})
    if (const auto found = std::ranges::find(table, name, &Phrase::name); found != table.end()) return &*found;
  return nullptr;
}

// Removes the alternatives and their closing '>' from the start of `text`.
std::vector<std::string_view> take_alternatives(std::string_view& text) {
  std::vector<std::string_view> out;
  std::size_t depth = 1;
  std::size_t start = 0;
  for (std::size_t i = 0; depth > 0; ++i) {
    core::check(i < text.size(), "each '<' of a template has its '>'");
    if (text[i] == '<') ++depth;
    if (text[i] == '>') --depth;
    if (depth == 0 || (depth == 1 && text[i] == '|')) {
      out.push_back(text.substr(start, i - start));
      start = i + 1;
    }
  }
  text.remove_prefix(start);
  return out;
}

}  // namespace

std::span<const Template> templates() { return template_table; }
std::span<const Template> first_requests() { return first_table; }
std::span<const std::string_view> final_reads() { return final_table; }

std::string expand(std::string_view text, io_sim::Stream& chance, Bindings& bindings,
                   const std::function<std::string(std::string_view)>& learned) {
  std::string out;
  while (!text.empty()) {
    const char first = text.front();
    text.remove_prefix(1);
    if (first == '<') {
      const auto alternatives = take_alternatives(text);
      const std::string_view chosen = alternatives[chance.below(alternatives.size())];
      out += expand(chosen, chance, bindings, learned);
    } else if (first == '@' || first == '$') {
      const std::string name(text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_")));
      text.remove_prefix(name.size());
      if (first == '@' || !bindings.contains(name)) {
        const Phrase* const phrase = find_phrase(name);
        bindings[name] = phrase != nullptr ? expand(phrase->text, chance, bindings, learned) : learned(name);
      }
      out += bindings[name];
    } else {
      if (first == '`') out += '\\';
      out += first == '`' || first == '\'' ? '"' : first;
    }
  }
  return out;
}

}  // namespace simulator::api_users
