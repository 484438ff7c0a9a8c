#pragma once

#include "compiler/model/workloads.h"
