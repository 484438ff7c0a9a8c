#pragma once

#include "compiler/model/model.h"
