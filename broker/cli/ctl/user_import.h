// `godwit ctl users import` stores the users of a file in batches, after it has checked them all.
//
// Secrets are on disk before their hashes are sent, and a later run takes them from there. So an
// import that breaks off can be repeated, and leaves no user whose secret nobody has.
#pragma once

#include "broker/cli/ctl/console.h"
#include "broker/cli/ctl/ctl.h"

namespace godwit::cli {

void import_users(const RunningNode& node, const CtlCommand& command, Console& console);

}  // namespace godwit::cli
