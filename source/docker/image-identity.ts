/**
 * What tells images apart. `id` names an image only on its own host: Docker's older store takes it from the image's configuration, and the containerd
 * store, the default of Docker 29, from its manifest. `content` is the same on every host, also after `docker save` and `docker load`.
 */
export type ImageIdentity = {id: string; architecture: string; content: string};

/** The arguments of `docker` that print the identity of an image. */
export function imageIdentityWords(image: string): readonly string[] {
  return ['image', 'inspect', '--format', '{{.ID}} {{.Architecture}} {{json .Created}}{{json .RootFS.Layers}}', image];
}

export function parseImageIdentity(output: string): ImageIdentity {
  const [id = '', architecture = '', content = id] = output.trim().split(' ');
  return {id, architecture, content};
}
