// Inlined into the pages of the benchmark. All times are in milliseconds.
const navigation = () => performance.getEntriesByType('navigation')[0];
const sleep = time => new Promise(resolve => setTimeout(resolve, time));

let markUsable;
const usable = new Promise(resolve => markUsable = () => resolve(performance.now()));

async function download(url, options) {
  const start = performance.now();
  const response = await fetch(url, options);
  if (!response.ok)
    throw new Error(`${url}: status ${response.status}`);
  await response.body.pipeTo(new WritableStream());
  return performance.now() - start;
}

function report(times) {
  return fetch(`/report?${new URLSearchParams({ ...times, protocol: navigation().nextHopProtocol })}`);
}

async function measurePage() {
  const loadedAt = performance.now();
  const usableAt = await usable;
  if ([...document.images].some(image => image.naturalWidth === 0))
    throw new Error('a photo is missing');
  const start = navigation().connectStart;
  const photo = performance.getEntriesByName(document.images[0].src)[0];
  await report({ usable: usableAt - start, photo: photo.responseEnd - start, loaded: loadedAt - start });
}

// WordPress loads photos lazily, so they may outlast the load event.
async function measurePost() {
  const main = document.images[0];
  await main.decode();
  let paint;
  while (!(paint = performance.getEntriesByName('first-contentful-paint')[0]))
    await sleep(50);
  const start = navigation().connectStart;
  const photo = performance.getEntriesByName(main.currentSrc)[0];
  const code = performance.getEntriesByType('resource').filter(entry => /\.(css|js)(\?|$)/.test(entry.name));
  const text = [navigation(), ...code].reduce((bytes, entry) => bytes + entry.encodedBodySize, 0);
  await report({ paint: paint.startTime - start, photo: photo.responseEnd - start, text });
}

async function measureClicks() {
  const clicks = 5;
  download('/large.bin', { priority: 'low' });
  await sleep(3000);
  let total = 0;
  for (let i = 0; i < clicks; i++)
    total += await download(`/small.bin?${i}`);
  await report({ click: total / clicks });
}
