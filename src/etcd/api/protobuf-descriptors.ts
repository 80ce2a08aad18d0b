// Builds @bufbuild/protobuf descriptors from the message table in schema.ts.

import { create, createFileRegistry, type DescMessage } from '@bufbuild/protobuf'
import {
  Edition,
  FeatureSet_Utf8Validation,
  FileDescriptorProtoSchema,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { assert } from '../../base/assert.ts'
import { type FieldDescriptor, fieldsOf } from './field-descriptors.ts'
import { ENUMS, MESSAGES, type MessageName } from './schema.ts'

const SCALAR_TYPES: Readonly<Record<string, Type>> = {
  bytes: Type.BYTES,
  string: Type.STRING,
  bool: Type.BOOL,
  int64: Type.INT64,
  uint64: Type.UINT64,
  uint32: Type.UINT32,
  id: Type.INT64,
  uid: Type.UINT64,
}

function describeField({ property, name, number, type, isList, message }: FieldDescriptor) {
  const scalar = SCALAR_TYPES[type]
  return {
    name: property,
    jsonName: name,
    number,
    label: isList ? Label.REPEATED : Label.OPTIONAL,
    ...(scalar === undefined
      ? { type: message === undefined ? Type.ENUM : Type.MESSAGE, typeName: `.${type}` }
      : { type: scalar }),
  }
}

const file = create(FileDescriptorProtoSchema, {
  name: 'etcd.proto',
  // Unlike proto3, this syntax keeps a zero that was sent explicitly, as in Compare's oneof.
  syntax: 'editions',
  edition: Edition.EDITION_2023,
  // etcd accepts strings that are not valid UTF-8.
  options: { features: { utf8Validation: FeatureSet_Utf8Validation.NONE } },
  enumType: Object.entries(ENUMS).map(([name, { names }]) => ({
    name,
    value: names.map((valueName, number) => ({ name: valueName, number })),
  })),
  messageType: (Object.keys(MESSAGES) as MessageName[]).map((name) => ({
    name,
    field: fieldsOf(name).map(describeField),
  })),
})

const registry = createFileRegistry(file, () => undefined)

export function descriptorOf(name: MessageName): DescMessage {
  const descriptor = registry.getMessage(name)
  assert(descriptor !== undefined, 'every message in the table has a descriptor')
  return descriptor
}
