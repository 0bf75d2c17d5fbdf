// Brings the requests and replies of broker/records/shard_mail.h into this room's namespace.
#pragma once

#include "broker/records/shard_mail.h"

namespace godwit::shard_server {

using records::Answer;
using records::Answers;
using records::connection_number;
using records::Delivered;
using records::Done;
using records::ForNode;
using records::Publish;
using records::Refusal;
using records::Refused;
using records::Request;
using records::RouteTold;
using records::thread_of;
using records::Token;
using records::Told;
using records::WillToMatch;

}  // namespace godwit::shard_server
