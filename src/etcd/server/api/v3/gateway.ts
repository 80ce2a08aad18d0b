// The differences between the releases of grpc-gateway, which serves the v3 API as JSON.
//
// Source: grpc-gateway v1.9.5, v1.16.0 and v2, runtime/errors.go and runtime/handler.go.

import type { System } from '../../../../sim/host/system.ts'
import { grpcCodeToHttpStatus, type RpcStatus } from '../../../api/errors.ts'
import { rewriteProtoJson } from '../../../api/protojson.ts'
import type { MessageName } from '../../../api/schema.ts'
import { quoteJson } from '../../../v2store/go-json-quote.ts'
import { profileOf, type ServerProfile } from '../../profile.ts'
import { type ApiResponse, jsonResponse, textError } from '../responses.ts'

interface Gateway {
  httpStatus(code: number): number
  errorBody(failure: RpcStatus): string
  streamErrorBody(failure: RpcStatus, httpStatus: number): string
  /** Whether the response to an error from the gRPC server has a `Trailer` header. */
  readonly hasTrailer: boolean
  readonly notFound: ApiResponse
  readonly wrongMethod: ApiResponse
  /** Converts a request body to the dialect of `read-json.ts`, up to its first error. */
  rewrite(
    name: MessageName,
    body: string,
  ): { readonly body: string; readonly error?: string | undefined }
  /** Converts an error of `read-json.ts` to this release's wording. */
  rewordError(error: string): string
}

/** Source: Go 1.19, net/http/status.go. */
const STATUS_TEXTS: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  409: 'Conflict',
  412: 'Precondition Failed',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
}

const FAILED_PRECONDITION = 9

const V1_9: Gateway = {
  httpStatus: grpcCodeToHttpStatus,
  errorBody: ({ code, text }) =>
    `{"error":${quoteJson(text)},"message":${quoteJson(text)},"code":${code}}`,
  streamErrorBody({ code, text }, status) {
    const codes = `"grpc_code":${code},"http_code":${status}`
    const messages = `"message":${quoteJson(text)},"http_status":"${STATUS_TEXTS[status] ?? ''}"`
    return `{"error":{${codes},${messages}}}`
  },
  hasTrailer: true,
  notFound: textError(404, 'Not Found'),
  wrongMethod: textError(405, 'Method Not Allowed'),
  rewrite: (_, body) => ({ body }),
  rewordError: (error) => error,
}

const V1_16: Gateway = {
  ...V1_9,
  httpStatus: (code) => (code === FAILED_PRECONDITION ? 400 : grpcCodeToHttpStatus(code)),
  errorBody: ({ code, text }) =>
    `{"error":${quoteJson(text)},"code":${code},"message":${quoteJson(text)}}`,
  hasTrailer: false,
  rewordError: (error) =>
    error.replace(
      /^unknown value (".*") for enum (\S+)$/,
      (_, value: string, type: string) =>
        `unknown value ${JSON.stringify(value)} for enum ${type.replace('_', '.')}`,
    ),
}

const statusBody = ({ code, text }: RpcStatus): string =>
  `{"code":${code},"message":${quoteJson(text)}}`

const V2: Gateway = {
  ...V1_16,
  errorBody: statusBody,
  streamErrorBody: (failure) => `{"error":${statusBody(failure)}}`,
  notFound: jsonResponse(statusBody({ code: 5, text: 'Not Found' }), 404),
  wrongMethod: jsonResponse(statusBody({ code: 12, text: 'Method Not Allowed' }), 501),
  rewrite: rewriteProtoJson,
}

const GATEWAYS: Readonly<Record<ServerProfile['gateway'], Gateway>> = {
  '1.9': V1_9,
  '1.16': V1_16,
  '2': V2,
}

export const gatewayOf = (system: System): Gateway => GATEWAYS[profileOf(system).gateway]
