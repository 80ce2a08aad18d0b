FROM node:22-slim
COPY etcdsim-0.9.0.tgz /tmp/
RUN npm install --global /tmp/etcdsim-0.9.0.tgz
USER node
