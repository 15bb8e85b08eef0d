// Defines the constructors, assignment operators and destructors of the large model structs, so that they are compiled
// only once.
#include "core/base/compiled_once.hpp"

#include "core/model/acl.hpp"
#include "core/model/allocation.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/model/plan.hpp"
#include "core/model/resources.hpp"
#include "core/model/service.hpp"
#include "core/model/task.hpp"
#include "core/model/volume.hpp"

namespace core::model {

NOMAD_COMPILE_HERE(AclToken)
NOMAD_COMPILE_HERE(AllocMetric)
NOMAD_COMPILE_HERE(AllocatedResources)
NOMAD_COMPILE_HERE(Allocation)
NOMAD_COMPILE_HERE(AuthMethod)
NOMAD_COMPILE_HERE(AuthMethodConfig)
NOMAD_COMPILE_HERE(CsiVolume)
NOMAD_COMPILE_HERE(Deployment)
NOMAD_COMPILE_HERE(DynamicHostVolume)
NOMAD_COMPILE_HERE(Evaluation)
NOMAD_COMPILE_HERE(Job)
NOMAD_COMPILE_HERE(JobSummary)
NOMAD_COMPILE_HERE(NetworkResource)
NOMAD_COMPILE_HERE(Node)
NOMAD_COMPILE_HERE(NodeResources)
NOMAD_COMPILE_HERE(Plan)
NOMAD_COMPILE_HERE(PlanResult)
NOMAD_COMPILE_HERE(Resources)
NOMAD_COMPILE_HERE(Service)
NOMAD_COMPILE_HERE(ServiceCheck)
NOMAD_COMPILE_HERE(Task)
NOMAD_COMPILE_HERE(TaskEvent)
NOMAD_COMPILE_HERE(TaskGroup)
NOMAD_COMPILE_HERE(TaskState)
NOMAD_COMPILE_HERE(Template)

}  // namespace core::model
