#pragma once

#include "compiler/model/instances.h"
