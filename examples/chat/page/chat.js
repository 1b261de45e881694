var x=class extends Error{constructor(t,n,s){super(n,s);this.reason=t}reason;name="DeviceError"},ce=class extends x{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function q(i,e){return i instanceof x?i:new x(e,String(i),{cause:i})}var fe=()=>new x(
"CLOSED","the device is closed"),D=(i="the device is not connected")=>new x("OFFLINE",i);var bt={};function N(i,e,t){if(i)return i;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":"";
throw new x("UNSUPPORTED",`${n}There is no ${e} here: ${t}`)}function mn(i,e,t){if(i?.byteLength===e)return new Uint8Array(
i);throw new x("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function yt(i){return bt.randomBytes?
mn(bt.randomBytes(i),i,"randomBytes"):(N(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes t\
o setCryptography"),crypto.getRandomValues(new Uint8Array(i)))}function Pe(){let i=yt(16);return i[6]=i[6]&15|64,i[8]=i[8]&
63|128,Array.from(i,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function Me(i){
if(bt.sha256)return mn(await bt.sha256(i),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",i,"buffer");let t=N(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograph\
y");return new Uint8Array(await t.digest("SHA-256",i))}async function fn(){for(let i of["TextEncoder","atob","btoa"])N(globalThis[i],
i,"add a polyfill");yt(1),await Me(new Uint8Array(1))}var pr,hn,z=i=>(pr??=new(N(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(i);function he(i){let e="";for(let t of typeof i==
"string"?z(i):i)e+=String.fromCharCode(t);return btoa(e)}function pi(i=""){let e=atob(i),t=new Uint8Array(e.length);for(let n=0;n<
t.length;n++)t[n]=e.charCodeAt(n);return t}function He(i){return i.length/4*3-(i.endsWith("==")?2:i.endsWith("=")?1:0)}var pn=i=>pi(
i.payload),H=i=>(hn??=new(N(globalThis.TextDecoder,"TextDecoder","add a polyfill")),hn.decode(pn(i))),l=i=>Number(i??0),
g=i=>l(i?.seq_id),pe=(i="")=>i.split("#",1)[0]||i;function Oe(i){let[e="",t=""]=/\.(\d+)/.exec(i)??[];return BigInt(Date.
parse(i.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var Z=i=>i?Date.parse(i):0;function ge(i,e){for(let t=0,
n=Math.min(i.length,e.length);t<n;t++)if(i.charCodeAt(t)!==e.charCodeAt(t))return i.codePointAt(t)-e.codePointAt(t);return i.
length-e.length}var $e=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let n=atob(e??"");for(let s=0;s<t;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=z(e);return this.u32(t.length).raw(t)}async hash(e){return he((await Me(new Uint8Array(this.#e))).
subarray(0,e))}},Ge=i=>new $e(`tidemark timeline 1
`).raw(z(i)).hash(16);async function Ee(i){if(i.revision)return i.revision.original_content_hash??"";let e=Object.entries(
i.attributes??{}).sort(([n],[s])=>ge(n,s)),t=new $e(`tidemark content 1
`).text(i.sender).text(i.type).u32(e.length);for(let[n,s]of e)t.text(n).text(s);return i.client_time?t.raw([1]).u64(Oe(i.
client_time)):t.raw([0]),t.raw(await Me(pi(i.payload))).hash(32)}async function gr(i,e){let{source:t,revises:n}=e;if(!t&&
n?.compacted)return e.digest??"";let s=new $e(`tidemark ${t?"reference":n?"revision":"message"} 1
`);return s.fixed(i,16).u64(e.seq_id).u64(e.server_time?Oe(e.server_time):1n<<63n).text(e.message_id),t?s.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await Ee(
e),32).raw([0]),s.hash(16)}async function wt(i,e){let t=await gr(i,e).catch(()=>"");return!!t&&t===e.digest}var y=(i,e=Number.MAX_SAFE_INTEGER)=>({first:i,last:e});function _(i,e){for(let t=0,n=i.length;t<n;){let s=t+n>>>1,r=i[s];
if(r.last<e)t=s+1;else if(r.first>e)n=s;else return r}}function kt(i,e){return e.last<e.first||(_(i,e.first)?.last??-1)>=
e.last}function L(i,e){if(e.last<e.first)return i;let t=[],n=[];for(let s of i)s.last+1<e.first?t.push(s):s.first>e.last+
1?n.push(s):e=y(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...t,e,...n]}function de(i,e){if(e.last<e.first)
return i;let t=[];for(let n of i)n.first<e.first&&t.push(y(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&t.push(y(
Math.max(n.first,e.last+1),n.last));return t}function gi(i,e){return i.map(t=>y(Math.max(t.first,e.first),Math.min(t.last,
e.last))).filter(t=>t.first<=t.last)}var ee="a",xt=i=>"t"+i,ve=(i,e)=>`m${i}${gn(e)}`,Ke=i=>"p"+i,We=i=>"o"+gn(i),gn=i=>i.toString(16).padStart(16,"0");async function be(i,e,t){
return(await i.scan(e,t)).map(([n,s])=>{try{let r=JSON.parse(s);if(r?.constructor!==Object)throw new TypeError("no objec\
t");return r}catch(r){throw Ae(`the record ${JSON.stringify(n)} cannot be read`,r)}})}function Ae(i,e){return new x("COR\
RUPT","the local store is damaged: "+i,{cause:e})}var St=()=>new x("NEWER","the local store was written by a newer versi\
on");async function vn(i,e,t){let[n]=await be(i,ee,ee),s=n??{layout:t.length,reader:e,history:""},r=()=>({deletes:[],puts:new Map(
[[ee,JSON.stringify(s)]])});if(n||await i.commit(r()),s.reader!==e)throw new x("OTHER_ACCOUNT","the local store belongs \
to another account: "+s.reader);if(!(s.layout>=0&&s.layout<=t.length))throw St();for(let o of t.slice(s.layout)){s.layout++;
let a=r();await o(i,a),await i.commit(a)}return s}var Tt=i=>i.commit({deletes:[["","\uFFFF"]],puts:new Map});var T={Background:0,Followed:1,OnScreen:2},P={NoDoubt:0,Suspected:1,Restored:2},bn=["newest","attributes","role","left",
"joinedMillis","hidden","hiddenAt","rewound","cleared","hiding"],Pt="tidemark.silent";function te(i,e=0){return{id:i,priority:T.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:P.NoDoubt,listed:!1,fromNow:!1}}var Ve={subscribed:!1,refused:!1,unfollowable:!1,unackable:!1,resubscribed:!1,probed:!1,hiddenAsked:!1,unaccounted:!1};function Ce(i){
let e=new Map(i.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(t).turn===e.get(t).t.turn}var ye="broadcas\
t",J=-1/0;function Ot(i,e){return Object.assign(te(i.id),i,{saved:e,parked:new Map,holeSince:J,lastPush:J,wanted:[],revised:void 0,
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,...Ve})}var I=i=>i.doubt!==P.NoDoubt||i.fromNow||!!i.joinedMillis;
function j(i){i.doubt||=P.Suspected}function ze(i,{type:e="",payload:t="",attributes:n={}}){return{...i,type:e,payload:t,
attributes:n}}var vi=i=>!i.source&&!!i.revises,Je=i=>!i.revises&&!i.silent,Mt=class{constructor(e,t,n){this.config=e;this.
store=t;this.account=n;this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={
pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={modern:!1,previews:0,
unfollowed:[]};inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){return e===this.inbox||!this.
config.withoutPushes&&(e===ye||e===this.deviceInbox)}isConversation(e){return e.startsWith(this.config.conversations||"c\
onv/")}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||e.refused)}get reader(){
return this.account.reader}change(e=""){let t=this.timelines.get(e);return t&&this.touched.add(t),t}async create(e,t){let n=Ot(
te(e,t));return n.stale=e!==this.inbox,n.unseen=!0,t===0&&(n.digest=await Ge(e)),this.timelines.set(e,n),this.touched.add(
n),n}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.
out.wake=Math.min(e,this.out.wake??e)}async read(e,t){let n=this.written.get(e.id),s=[],r;for(let o of gi(e.intervals,t))
for(let a=o.first;a<=o.last;a++){let c=n?.get(a)??(r??=await this.#e(e.id,a,t.last)).get(a);if(!c)throw Ae(`message ${a}\
 of ${e.id} is missing`);s.push(c)}return s}async#e(e,t,n){let s=await be(this.store,ve(e,t),ve(e,n));return new Map(s.map(
r=>[g(r),r]))}async get(e,t){return _(e.intervals,t)&&(await this.read(e,y(t,t)))[0]}async shown(e,t){return await this.
get(e,t)??(g(e.newest)===t?e.newest:void 0)}put(e,t){let n=g(t);this.written.has(e.id)||this.written.set(e.id,new Map);let s=vi(
t)||this.refersToConversation(t)?ze(t,{}):t;this.written.get(e.id).set(n,s),this.#t(e,s),e.intervals=L(e.intervals,y(n,n))}#t(e,t){
let[n,s]=[g(t),g(e.newest)];!Je(t)||this.isFeed(e.id)||n<s||n===s&&l(t.revision?.revision)<l(e.newest?.revision?.revision)||
(s>0||n===e.complete)&&(e.newest=t)}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}drop(e,t){
if(gi(e.intervals,t).length===0)return;e.intervals=de(e.intervals,t),this.batch.deletes.push([ve(e.id,t.first),ve(e.id,t.
last)]);let n=this.written.get(e.id);n?.forEach((s,r)=>_(e.intervals,r)||n.delete(r))}};var De=1e3,Et=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=J;outboxPausedUntil;ackAt};
function E(i,e,t,n){let s=i.link;s.busy.add(e),s.waiting.set(++s.lastId,r=>(s.busy.delete(e),n(r))),i.out.frames.push({id:String(
s.lastId),...t})}function U(i,e){i.link.pausedUntil=Math.max(i.link.pausedUntil,i.now+(e?.retry_after_millis||De))}function yn(i,e){
if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return U(i,e);let t=i.now+(e.retry_after_millis||De);i.link.
outboxPausedUntil=Math.max(i.link.outboxPausedUntil??J,t)}function Q(i){return!i||i.retry_after_millis!==void 0||(i.status??
0)>=500||i.status===401}function _e(i,e,t){if(t?.title==="DIVERGED")j(e);else if(t?.title==="HISTORY_CHANGED")i.link.greeted=
!1,U(i,t);else if(Q(t))U(i,t);else return i.emit({kind:"refused",timeline:e.id,reason:t?.title??""}),!0;return!1}function Sn(i,e){let t=[i].flat(),n=o=>/^(https|wss):/.test(o),s=Math.floor(Math.random()*t.length),r;return o=>{let a=t[s++%
t.length].replace(/\/$/,""),c=r&&(n(r)||!n(a))?r:a;return r=void 0,e(c,{frame(d){r=d.goodbye?.metadata?.elsewhere??r,o.frame(
d)},closed:d=>o.closed(d)})}}var Ie=class extends x{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=
t}problem},vr=3e4,wn=1e4,br=25e3,kn=8,xn=2**40,At=class{constructor(e,t){this.options=e;this.owner=t;this.#g(vr),this.#a().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#n=[];#s;#i=!1;#r=xn;#o=0;#d;#c;async#a(){let{user:e,device:t,
appVersion:n,dial:s}=this.options,r=await this.options.token?.();this.#i||(this.#s=s({frame:o=>this.#h(o),closed:o=>this.
end(o)}),this.#p({hello:{user:e,device:t,token:r,app_version:n}},o=>{if(!o.welcome)return this.end(D("the gateway has se\
nt no welcome"));this.owner.welcomed(),this.#m(Math.min(Math.max(o.welcome.heartbeat_millis??0,100),br)),this.#y(o.welcome)}))}get dialled(){
return!!this.#s}end(e){if(!this.#i){this.#i=!0,this.#e.forEach(clearTimeout),this.#s?.close();for(let t of this.#n.splice(
0))t.answered();this.owner.ended(q(e,"OFFLINE"))}}send(e){this.#i||this.#s.send(e)}call(e){return new Promise((t,n)=>{if(this.#i)
throw D();let s={request:e,answered:r=>r?t(r):n(D())};this.#n.push(s)<=kn&&this.#l(this.#n.length-1)})}#l(e){let t=this.#n[e];
t&&this.#p(t.request,n=>{this.#n.splice(this.#n.indexOf(t),1),this.#l(kn-1),t.answered(n)})}watch(e){let t=this.#c;this.#c=
e,t||this.#u()}#u(){let e=this.#c;this.#p({watch:e},({problem:t})=>{t&&Q(t)?this.#f(De,()=>this.#u()):this.#c!==e?this.#u():
this.#c=void 0})}probe(){let e=Date.now(),t=this.#s.pongTime??wn;this.#g(t);let n=this.#p({ping:{}},({pong:s={}})=>this.#b(
e,s));this.#f(t,()=>this.#t.delete(n))}#h(e){if(this.#i)return;if(this.#o++,e.goodbye)return this.end(new Ie(e.goodbye));
let t=l(e.id);if(t<xn)return this.owner.frame(e);let n=this.#t.get(t);this.#t.delete(t),n?.(e)}#p(e,t){let n=++this.#r;return this.#t.
set(n,t),this.send({...e,id:String(n)}),n}#f(e,t){if(this.#i)return;let n=setTimeout(()=>this.#e.delete(n)&&t(),Math.min(
e,2**31-1));this.#e.add(n)}#g(e){let t=this.#o;this.#f(e,()=>this.#o===t&&this.end(D("the gateway is silent")))}#m(e){let t=Date.
now()+e;this.probe(),this.#f(e,()=>{Date.now()>t+e+wn?this.end(D("the device has slept")):this.#m(e)})}#b(e,t){let n=Math.
abs(Date.now()-e)/2,s=this.#s.clockStep??1,r=Math.round(l(t.clock_millis)+s/2-e-n),o=Math.ceil(n+s/2)+1,a=this.#d,c=a&&Math.
abs(r-a.clockOffset)>o+a.clockError;l(t.clock_millis)&&(!a||o<=a.clockError||c)&&(this.#d={clockOffset:r,clockError:o}),
this.owner.pong(!!t.cluster_available,this.#d)}#y({expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;
let n=l(e)/2,s=o=>this.#y(o?.welcome??{expires_in_millis:String(n)}),r=async()=>this.#p({renew:await t()},s);this.#f(Math.
max(n,100),()=>r().catch(()=>s()))}};var yr=1e3,Tn=3e4,Ct=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:n}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#d(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#h()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#n=0;#s;#i=!0;#r=!1;#o=new AbortController;setOnline(e){
this.#i=e,this.#a(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#a("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw D();return this.#e.call(e)}#d(e){this.#i&&
this.status.phase!=="stopped"&&this.#a(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#a("connecting")}#a(e,t){this.status.phase!=="failed"&&(this.#e?.end(D()),clearTimeout(
this.#t),this.#n=0,this.#l(e,t),e==="connecting"&&this.#h())}#l(e,t){this.#u({phase:e,error:t&&{reason:t.reason,message:t.
message}})}#u(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#h(){let e=Date.now(),t=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof ce&&queueMicrotask(()=>n.end(s)),s}},n=new At({...this.options,
token:this.options.token&&t},{welcomed:()=>{this.#u({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#s&&n.watch(this.#s)},frame:s=>this.subscriber.frame(s),pong:(s,r)=>this.#u({clusterAvailable:s,...r}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#r||=n.dialled&&!(s instanceof Ie),Date.
now()-e>Tn&&(this.#n=0),this.#p(s)}});this.#e=n}#p(e){if(e instanceof ce)return this.#l("stopped",e);let t=e instanceof Ie?
e.problem:void 0;if(t?.title==="REPLACED"&&this.#r)this.#r=!1;else if(!Q(t)||t?.status===401&&!this.options.token)return this.#l(
"stopped",e);let n=Math.random()*Math.min(yr*2**this.#n++,Tn);this.#l("connecting",e),this.#t=setTimeout(()=>this.#h(),t?.
retry_after_millis??n)}};var Dt="REVISION_CONFLICT";async function Pn(i,e){let t={...e};return(await i.shown(i.timelines.get(t.timeline),t.target))?.
silent&&(t.attributes={[Pt]:"",...t.attributes}),i.config.overwritingEdits||(t.expectedRevision??=await bi(i,t)),t}var Mn=(i,e)=>i.
expectedRevision!==void 0&&i.timeline===e.timeline&&i.target===e.target;async function bi(i,e){let t=await i.shown(i.timelines.
get(e.timeline),e.target),n=i.outbox.filter(s=>s.state==="sent"&&Mn(s,e));return t&&Math.max(l(t.revision?.revision),...n.
map(s=>s.expectedRevision+1))}function On(i,e){for(let t of i.outbox)!Mn(e,t)||t.order<=e.order||t.state!=="queued"||t.expectedRevision===
e.expectedRevision&&(t.expectedRevision++,i.batch.puts.set(We(t.order),JSON.stringify(t)))}var wr=256,yi=i=>i.config.user+"#tidemark.hidden";function En(i,e){e>i.read||(i.read=e-1,i.readAcked=Math.min(i.readAcked,
i.read),i.rewound=!0,i.uncounted=!0)}async function wi(i,e,t){let n=Math.max(e.complete,g(e.newest))+1;n>e.floor&&(e.cleared=
n,await F(i,e,n)),t&&(e.hiddenAt=e.floor,e.hiding=!0)}var ki=i=>!i.unackable&&(i.read>i.readAcked||!!i.rewound||!!i.cleared);
function An(i,e){if(!e&&i.announced>=i.floor)return!1;let t=!i.newest&&i.unread===0&&(i.floor>1||i.complete===0);return i.
listed&&!i.hiddenAsked&&(i.hiddenAt??0)<i.floor&&t}function Cn(i,e){let t={reader:yi(i),timelines:e.map(n=>n.id)};E(i,"c\
ount",{list_cursors:t},({list_cursors:n,problem:s})=>{if(!n&&Q(s))return U(i,s);for(let r of e)r.hiddenAsked=!0;for(let r of n?.
cursors??[])Dn(i,r)})}function Dn(i,{timeline:e="",floor_seq_id:t}){let n=i.timelines.get(e);n&&l(t)>(n.hiddenAt??0)&&(i.
change(e).hiddenAt=l(t))}async function _n(i,e){let t=e.receipt;if(t.reader===yi(i))return Dn(i,t);if(t.reader===i.config.
user){let n=i.change(t.timeline);n&&l(t.read_seq_id)<n.readAcked&&(n.stale=!0,n.overtaken=!0),n?await xi(i,n,l(t.read_seq_id),
l(t.floor_seq_id)):i.link.listed=!1}i.emit({kind:"news",frame:e})}async function xi(i,e,t,n){e.rewound||(e.readAcked=Math.
max(e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,e.overtaken=!0)),await F(i,e,n)}function _t(i,e,t){let n={"ack sto\
red":i.reader,"ack read":i.config.user,hide:yi(i)}[e],s=e==="ack read"&&!!t[0].rewound,r=t.filter(d=>e!=="ack read"||!!d.
rewound===s).slice(0,wr),o=Ce(r),a=r.map(d=>kr(d,e)),c={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};E(i,e==="h\
ide"?"ack read":e,{ack:c},d=>{if(!d.ack&&(e!=="hide"||Q(d.problem)))return U(i,d.problem);let v=new Map(d.ack?.failed?.map(
f=>[f.timeline,f.error?.reason]));for(let[f,w]of r.entries())o(w.id)&&(i.change(w.id),v.has(w.id)?(w.unackable=!0,v.get(
w.id)!=="PERMISSION_DENIED"&&j(w)):w.unackable||xr(w,e,a[f],s))})}function kr(i,e){if(e==="ack stored")return{timeline:i.
id,delivered_seq_id:String(i.complete)};if(e==="hide")return{timeline:i.id,floor_seq_id:String(i.hiddenAt)};let t={timeline:i.
id};return(i.rewound||i.read>i.readAcked)&&(t.read_seq_id=String(i.read)),!i.rewound&&i.cleared&&(t.floor_seq_id=String(
i.cleared)),t}function xr(i,e,t,n){let s=l(t.read_seq_id),r=l(t.floor_seq_id);e==="ack stored"?i.delivered=Math.max(i.delivered,
Math.min(l(t.delivered_seq_id),i.complete)):e==="hide"?r>=(i.hiddenAt??0)&&(i.hiding=void 0):(i.readAcked=Math.max(i.readAcked,
Math.min(s,i.read)),n&&s<=i.read&&(i.rewound=void 0,i.readAcked=s),r>=(i.cleared??0)&&(i.cleared=void 0))}var Sr=8,Tr=131072;function Re(i,e,t){return i.outbox.find(n=>n.timeline===e&&n.id===t)}var In=i=>(i.outbox.at(-1)?.order??
0)+1;function Si(i,e){let{kind:t,id:n,timeline:s,target:r=0,type:o="",payload:a="",attributes:c,clientTime:d=""}=e,v={kind:t,
id:n,timeline:s,target:r,type:o,payload:a,attributes:{...c},clientTime:d,order:In(i),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:i.now,maybe:!1};return e.expectedRevision!==void 0&&(v.expectedRevision=e.expectedRevision),i.outbox.push(v),
we(i,v,"queued"),v}function we(i,e,t){e.state=t,t==="sent"&&On(i,e),i.batch.puts.set(We(e.order),JSON.stringify(e)),i.emit(
{kind:"outbox",timeline:e.timeline,operation:{...e}})}var ke=(i,e)=>we(i,e,e.maybe?"unknown":"queued");function It(i,e,t){
e.reason=t,we(i,e,e.maybe?"unknown":"rejected")}function ie(i,e){i.outbox=i.outbox.filter(t=>t!==e),i.deleteKey(We(e.order)),
i.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async function Rn(i,e,t){let n=Re(i,e.id,t.message_id);n&&
n.state!=="sent"&&(n.maybe||n.state==="sending")&&t.sender===i.reader&&await Pr(n,t)&&(n.seqId=g(t),n.reason="",delete n.
detail,we(i,n,"sent")),qe(i,e)}async function Pr(i,e){if(i.target!==g(e.revises))return!1;let t=ze({sender:e.sender,client_time:i.
clientTime},i);return i.kind!=="append"||await Ee(e)===await Ee(t)}function qe(i,e){for(let t of i.outbox)t.timeline===e.
id&&t.state==="sent"&&t.seqId<=e.complete&&ie(i,t)}function qn(i){for(let e of i.outbox)e.state==="sent"&&(e.seqId=0,e.maybe=
!0,ke(i,e))}function Ti(i,e,t,n,s=""){let r=[];for(let o of i.outbox)o.timeline!==e.id||o.reason||o.state==="sending"||(o.
state==="sent"?ie(i,o):o.target>t?It(i,o,"DIVERGED"):n.length>0&&r.push(o));for(let{message_id:o="",type:a,payload:c,attributes:d,
client_time:v}of n){if(Re(i,e.id,o))continue;let f=Si(i,{kind:"append",id:o,timeline:e.id,type:a,payload:c,attributes:d,
clientTime:v});f.maybe=!0,f.reason=s,ke(i,f)}for(let o of r){let a=In(i);ie(i,o),o.order=a,i.outbox.push(o),ke(i,o)}}function Pi(i){
i.link=void 0;for(let e of i.outbox)e.state==="sending"&&(e.maybe=!0,ke(i,e))}var Nn=i=>!i.reason&&(i.state==="queued"||
i.state==="unknown");function Ln(i){let{maxAttempts:e=0,maxAgeMillis:t=0}=i.config;for(let n of i.outbox.filter(Nn)){let s=n.
sinceMillis+t;e>0&&n.attempts>=e||t>0&&i.now>=s?It(i,n,"GAVE_UP"):t>0&&i.wakeAt(s)}}function jn(i){let e=i.link.outboxPausedUntil;
if(e!==void 0&&i.now<e)return i.wakeAt(e);let t=i.outbox.filter(n=>n.state==="sending");for(let n of i.outbox){let s=i.timelines.
get(n.timeline),r=s.doubt!==P.NoDoubt&&!s.refused&&!s.left;if(!Nn(n)||r||t.some(a=>a.timeline===s.id))continue;if(n.kind===
"leave"&&!i.gateway.modern){It(i,n,"UNSUPPORTED");continue}let o=t.reduce((a,c)=>a+He(c.payload),He(n.payload));if(t.length>=
Sr||t.length>0&&o>Tr)return;t.push(n),n.attempts++,we(i,n,"sending"),E(i,"outbox",Mr(i,n),a=>Or(i,n,a))}}function Mr(i,e){
if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[i.config.user]}};let t={timeline:e.timeline,message_id:e.
id,sender:i.reader},n={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append")return{append:{...t,...n,
client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let s=e.kind==="edit"?{content:n}:{redact:!0},r=e.expectedRevision!==
void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(e.target),...s,...r}}}function Or(i,e,{
append:t,revise:n,set_participants:s,problem:r}){if(e.state!=="sending")return;let o=g(t??n);if(s)we(i,e,"sent"),ie(i,e);else if(o>
0){let a=i.change(e.timeline);e.seqId=o,a.announced=Math.max(a.announced,o),we(i,e,"sent"),qe(i,a)}else Q(r)?(e.maybe||=
r?.retry_after_millis===void 0||r.title==="OUTCOME_UNKNOWN",yn(i,r),ke(i,e)):(e.maybe&&=r?.title!=="MESSAGE_ID_CONFLICT"&&
r?.title!==Dt,r?.detail&&(e.detail=r.detail),It(i,e,r?.title??""))}var Bn=64,Mi={with_previews:!0,max_bytes:262144};function Un(i,e){g(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?i.batch.puts.set(Ke(e.id),JSON.stringify(e.newest)):i.deleteKey(Ke(e.id)))}var Fn=(i,e)=>JSON.stringify(
i)===JSON.stringify(e);async function Hn(i,e,t){if(!t.preview)return;let n=t.preview.newest??void 0,s=Object.keys(t.preview.
attributes??{}).length>0?t.preview.attributes:void 0;Fn(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||l(t.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=l(t.last_seq_id),e.activityMillis=Math.max(e.activityMillis,Z(n?.server_time)),Fn(e.newest,
n)||(e.newest=n),await $n(i,e,t))}function Qe(i){i.newest=void 0,i.unseen=!0,i.stale=!0}var Ye=i=>i.gateway.modern&&i.gateway.
previews>0;function Oi(i,e){i.gateway.modern||l(e.cursors?.[0]?.first_seq_id)===0||(i.gateway.modern=!0,i.link.listed=!1)}var Gn=(i,e)=>!!i.config.maxBehind&&(i.isConversation(e.id)||e.id===i.inbox);function Xe(i,e,t){return Gn(i,e)&&!I(e)&&t-
e.complete>i.config.maxBehind}function Kn(i,e){return e.priority===T.Background||e.subscribed||e.probed||i.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Gn(i,e)}async function Wn(i,e){i.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===i.inbox?Le(i,!0):(i.drop(e,y(1)),e.stale||=e.counted<e.announced,e.previewed<e.announced&&Qe(e)),
e.turn++,e.wanted=[],Ne(i,e),await Ei(i,e,e.announced)}async function Ei(i,e,t){t>e.complete&&(e.complete=t,e.delivered=
t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=Math.max(e.counted,t),e.digest="",qe(i,e)),await ne(i,e)}function Vn(i,e,t){return Je(t)&&!t.revision?.redacted&&!t.source?.gone&&g(t)>e.read&&pe(t.sender)!==i.config.user}function zn(i,e,t){
let n=g(t);if(!(n<=e.counted||i.isFeed(e.id))){if(n!==e.counted+1||t.revises?.redacted){e.uncounted=!0;return}Vn(i,e,t)&&
e.unread++,e.counted=n}}async function Ai(i,e,t){let n=y(Math.max(e.read+1,e.floor),t);if(kt(e.intervals,n))return(await i.
read(e,n)).filter(s=>Vn(i,e,s)).length}async function Jn(i,e){if(!e.uncounted||i.isFeed(e.id))return;let t=Math.max(e.complete,
e.counted),n=await Ai(i,e,t);n===void 0?e.stale=!0:(e.unread=n,e.counted=t),e.uncounted=!1}var Rt=400;async function Qn(i,e,t,n=0){let s=l(t.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&j(e),e.joinedMillis&&i.hasWholeInbox()&&
await Ze(i,e,es(e,t)),!I(e))){if(i.isFeed(e.id)){await F(i,e,l(t.first_seq_id)),Xe(i,e,s)&&(e.announced=Math.max(e.announced,
s));return}e.announced=Math.max(e.announced,s),(e.activityMillis===0||Xe(i,e,s))&&(e.activityMillis=Z(t.last_server_time)),
await Hn(i,e,t),e.left||await Er(i,e,t)}}async function Er(i,e,t){let n=l(t.last_seq_id),s=l(t.read_seq_id),r=Math.max(l(
t.first_seq_id),l(t.floor_seq_id));!e.overtaken&&e.readAcked>=e.read&&s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&
!e.cleared&&r>0&&(e.floor=Math.min(e.floor,r));let o=s<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||
o&&!e.unackable,await xi(i,e,s,r),e.stale)return;let a=await Ai(i,e,n);a!==void 0&&a!==l(t.unread)&&!e.unackable&&j(e),e.
unread=l(t.unread),e.counted=n,e.uncounted=!1}function Yn(i){for(let e of i)e.overtaken=!1;return new Map(i.map(e=>[e.id,
e.announced]))}function Xn(i){let e=i.link;e.pageToken||(e.listed=!0,e.unlisted=Yn([...i.timelines.values()]));let t=Ye(
i)&&Mi,n={reader:i.config.user,page_size:Rt,page_token:e.pageToken,...t};e.pageToken="",E(i,"count",{list_cursors:n},async({
list_cursors:s,problem:r})=>{if(!s)return e.listed=!1,Zn(i,n,r);tt(i,s.history),Oi(i,s);for(let o of s.cursors??[])await Ar(
i,o);e.pageToken=s.next_page_token??"",e.pageToken||Cr(i)})}async function Ar(i,e){let t=e.timeline??"",n=i.link.unlisted.
get(t);i.link.unlisted.delete(t);let s=i.change(t);if(!(!s&&n!==void 0)){if(s??=await i.create(t,l(e.last_seq_id)),s.left){
if(s.overtaken)return;et(i,s),s.overtaken=!1}s.listed=!0,await Qn(i,s,e,n)}}function Cr(i){for(let e of i.link.unlisted.
keys()){let t=i.change(e);!t||t.left||i.isFeed(e)||(t.stale=!0,!(t.role&&t.overtaken)&&(t.listed=!1,(t.role||i.account.missed&&
i.isConversation(e)&&t.announced>0)&&(t.unaccounted=!0,t.unseen=!0,t.refused=!1)))}i.link.listed&&Le(i,!1)}function Zn(i,e,t){
if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return U(i,t);i.gateway.previews=Math.floor(((e.timelines?.length??0)+
2)/4)}function Ci(i,e){let t=i.link,n=e.slice(0,Rt),s=t.greeted&&Ye(i),r=s&&n[0].unseen;s&&(n=n.filter(d=>d.unseen===r)),
r&&(n=n.slice(0,i.gateway.previews));let o=Yn(n),a=Ce(n),c={reader:i.config.user,timelines:[...o.keys()],...r&&Mi};E(i,"\
count",{list_cursors:c},async({list_cursors:d,problem:v})=>{if(!d)return Zn(i,c,v);tt(i,d.history),Oi(i,d),t.greeted=!0;
for(let f of d.cursors??[])a(f.timeline)&&await Qn(i,i.change(f.timeline),f,o.get(f.timeline));for(let{timeline:f}of d.failed??
[])a(f)&&await Dr(i,i.change(f),o.get(f))})}async function Dr(i,e,t){e.probed=!0,await Ze(i,e,0),t>0||e.unaccounted?j(e):
e.stale=!1}var _r={quiet:100,age:1e3},Ir={quiet:500,age:5e3},Rr=256,qr=64,Nr=1e3,Lr=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function Di(i){return i.wanted.length>0&&(i.wanted=i.intervals.reduce(de,i.wanted)),i.wanted}function jr(i){
let e=Di(i),t=i.complete+1;for(let[n,{derived:s}]of[...i.parked].sort(([r],[o])=>r-o))s||(e=L(e,y(t,n-1)),t=n+1);return L(
e,y(t,i.announced)).slice(0,qr)}function Fr(i){let{quiet:e,age:t}=i.priority===T.OnScreen?_r:Ir;return i.wanted.length>0?
J:Math.min(i.lastPush+e,i.holeSince+t)}function ts(i,e){let t=e.reduce((o,a)=>Math.min(o,Fr(a)),1/0);if(i.now<t)return i.
wakeAt(t);let n=e.slice(0,Rr),s=n.map(o=>{let a=jr(o);return o.revised=void 0,{timeline:o.id,after_seq_id:String(a[0].first-
1),priority:Lr[o.priority],only:a.map(c=>({first:String(c.first),last:String(c.last)}))}});i.stats.pulls++;let r=Ce(n);E(
i,"pull",{sync:{reader:i.config.user,limit:Nr,have:s}},({sync:o,problem:a})=>{if(o)return Br(i,n,r,o);let c=n.find(({id:d})=>d===
a?.metadata?.timeline);if(!c)return U(i,a);r(c.id)&&(c.refused=_e(i,i.change(c.id),a))})}async function Br(i,e,t,n){tt(i,
n.history);let s=new Map(n.timelines?.map(r=>[r.timeline?.timeline,r]));for(let r of e){if(!t(r.id))continue;let o=s.get(
r.id),a=i.change(r.id).floor;if(I(r))continue;await F(i,r,Math.max(l(o?.timeline?.first_seq_id),l(o?.cursor?.floor_seq_id)));
let c=o?.messages??[];await is(i,r,c,o?.previous_digest);for(let d of c)await qt(i,r,{message:d});c.length===0&&r.floor===
a&&!(o??n).has_more&&j(r)}}async function ns(i,e){let t=[{seq_id:String(e.complete+1),digest:await Ge(e.id)}],n=e.intervals[0]?.first??1/0;for(let a=0;g(
t[0])>n;a=Math.max(1,2*a)){let c=await i.get(e,Math.max(e.complete-a,n));c&&t.unshift({seq_id:c.seq_id,digest:c.digest})}
let{announced:s,complete:r,turn:o}=e;E(i,"verify",{verify:{timeline:e.id,points:t}},async a=>{if(!(e.turn!==o||i.change(
e.id).complete!==r)&&!(a.problem?.title==="PERMISSION_DENIED"&&await Ii(i,e))){if(a.problem?.title==="TIMELINE_NOT_FOUND")
await Hr(i,e,s);else if(a.problem?.title==="MESSAGE_NOT_FOUND")await F(i,e,e.complete+2);else if(a.verify)await Ur(i,e,a.
verify,s);else return void(e.refused=_e(i,e,a.problem));e.doubt=P.NoDoubt,await ne(i,e)}})}async function Ur(i,e,t,n){if(e.
fromNow)return;let s=l(t.timeline?.first_seq_id),r=l(t.timeline?.last_seq_id),o=l(t.equal_to_seq_id),a=l(t.differs_at_seq_id);
if(a>0&&a<=e.complete||r<e.complete){let c=_(e.intervals,e.complete),d=Math.min(Math.max(o,c?c.first-1:e.complete),r);i.
stats.differences++,i.emit({kind:"diverged",timeline:e.id,from:e.complete,to:d});let v=await os(i,e,Math.max(o+1,s));await as(
i,e,o,d),Ti(i,e,o,v)}e.complete>0&&!_(e.intervals,e.complete)&&(e.digest=""),e.doubt===P.Restored&&(se(i,e),await rs(i,e,
e.complete),Qe(e),e.hiddenAsked=!1,e.hiding||(e.hiddenAt=void 0),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=
0,e.floor=Math.min(e.floor,Math.max(1,s)),ss(i,e)),e.announced===n&&(se(i,e),e.announced=e.complete),e.announced=Math.max(
e.announced,r),await F(i,e,s)}function ss(i,e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==i.inbox,e.subscribed=e.
unackable=!1}async function Hr(i,e,t){e.complete===0&&e.role&&i.emit({kind:"deleted",timeline:e.id,from:0}),await _i(i,e,
t),e.role&&await it(i,e)}async function _i(i,e,t){e.complete>0&&i.emit({kind:"deleted",timeline:e.id,from:e.complete});let n=e.
announced;for(let r of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[r]=void 0;let s=e.doubt===P.Restored?
await os(i,e,1):[];await as(i,e,0,0),Ti(i,e,0,s,"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==t&&(e.announced=
n)}async function rs(i,e,t){if(e.id!==i.inbox)for(let n of await i.read(e,y(1))){if(n.source||g(n.revision)<=t)continue;
let s=y(g(n),g(n));i.drop(e,s),e.wanted=L(e.wanted,s)}}async function os(i,e,t){return(await i.read(e,y(t))).filter(n=>!n.
source&&!n.revises&&!n.revision&&n.sender===i.reader)}async function as(i,e,t,n){i.drop(e,y(t+1)),await rs(i,e,t),Qe(e),
(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.hiding=void 0),se(i,e),e.complete=e.announced=
n,e.digest=n===0?await Ge(e.id):(await i.get(e,n))?.digest??"";for(let s of["read","readAcked","delivered","consumed"])e[s]=
Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=de(e.wanted,y(n+1)),ss(i,e)}var $r=200,Gr=256;function Kr(i){let e=new Map;for(let t of[...i.pending].sort((n,s)=>s.priority-n.priority||ge(n.id,s.id))){
let n=!1,s=(d,v)=>{!v||t.refused||t.left||(n=!0,e.has(d)||e.set(d,[]),e.get(d).push(t))},r=t.doubt===P.NoDoubt;s("verify",
!r);let o=Kn(i,t);s("subscribe",r&&t.priority>T.Background&&!t.subscribed&&!t.unfollowable&&!o),s("unsubscribe",t.priority===
T.Background&&t.subscribed);let a=r&&(o||t.stale&&!ki(t)||!!t.joinedMillis);n||=a,s("count",a&&(!t.joinedMillis||i.hasWholeInbox())),
s("pull",!I(t)&&(t.announced>t.complete||Di(t).length>0));let c=t.id!==ye||!!i.config.withoutPushes;s("ack stored",c&&!I(
t)&&!t.unackable&&t.complete>t.delivered),s("ack read",r&&ki(t)),s("hide",r&&!t.unackable&&!!t.hiding&&!t.cleared),s("as\
k hidden",!I(t)&&!t.stale&&An(t,Ye(i))),n||i.pending.delete(t)}return e}async function cs(i){let e=i.link;if(i.now<e.pausedUntil)
return i.wakeAt(e.pausedUntil);if(!e.greeted){e.busy.has("count")||Ci(i,[i.timelines.get(i.inbox)]);return}let t=Kr(i),n=(s,r,o=s)=>t.
has(o)&&!e.busy.has(s)&&r(i,t.get(o));n("subscribe",Wr),e.busy.has("unsubscribe")||Vr(i,t.get("unsubscribe")?.[0]),n("co\
unt",Ci),await n("verify",(s,[r])=>ns(s,r)),n("pull",ts),jn(i),n("ack read",(s,r)=>_t(s,"ack read",r)),n("ack read",(s,r)=>_t(
s,"hide",r),"hide"),n("count",(s,r)=>Cn(s,r.slice(0,Rt)),"ask hidden"),n("ack stored",(s,r)=>zr(s)&&_t(s,"ack stored",r)),
e.live&&!e.busy.has("count")&&(!e.listed||e.pageToken)&&Xn(i)}function Wr(i,e){let t=e.slice(0,Gr),n=t.map(s=>(s.subscribed=
!0,{timeline:s.id,after_seq_id:String(s.complete),newest:s.fromNow,digest:s.complete?s.digest:""}));E(i,"subscribe",{subscribe:{
timelines:n}},s=>{if(!s.done){U(i,s.problem);for(let r of t)r.subscribed=!1,i.change(r.id)}})}function Ne(i,e){e.subscribed&&
i.link&&i.gateway.unfollowed.push(e.id),e.subscribed=!1}function Vr(i,e){let t=i.gateway;t.unfollowed=t.unfollowed.filter(
n=>!i.timelines.get(n)?.subscribed),t.unfollowed.length===0&&e&&Ne(i,e),t.unfollowed.length>0&&E(i,"unsubscribe",{unsubscribe:t.
unfollowed.shift()},()=>{})}function zr(i){let e=i.link;return e.ackAt??=i.now+$r,i.now<e.ackAt?(i.wakeAt(e.ackAt),!1):(e.
ackAt=void 0,!0)}function R(i,e,t){if(!i)throw new x("INVALID_ARGUMENT",`${e} ${t}`)}function Ri(i,e,t){R(typeof e=="string"&&!/\p{Cs}/u.
test(e),i,"must be valid Unicode"),R(z(e).length<=t,i,`must have at most ${t} bytes`)}function nt(i,e,t){R(/^\P{Cc}+$/u.
test(e),i,"must not be empty, or contain control characters"),Ri(i,e,t)}var qi=i=>nt("timeline",i,320),ds=i=>/^[^\p{Cc}\p{Cs}]+$/u.
test(i)&&z(i).length<=320;function $(i,e){R(Number.isSafeInteger(e)&&e>=0,i,"must be a whole number, and not negative")}
function ls({user:i,device:e,maxBehind:t=0}){nt("user",i,255),R(!/#|^_|^role:/.test(i),"user",'must not contain "#", or \
begin with "_" or "role:"'),nt("device",e,64),nt("user#device",`${i}#${e}`,255),$("maxBehind",t)}function us(i){let{kind:e,
id:t,timeline:n,target:s=0,type:r,payload:o,attributes:a,clientTime:c,expectedRevision:d}=i;qi(n),nt("message_id",t,255),
Ri("type",r??"",255),R(He(o??"")<=262144,"payload","must have at most 256 KiB");let v=Object.entries(a??{}).flat();for(let V of[
...v,v.join("")])Ri("attributes",V,4096);R(a?.[""]===void 0,"attributes","must not have an empty key"),R(!c||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(c)&&!isNaN(Date.parse(c)),"client_time","must be in RFC 3339"),$("target",s);let w=e==="edit"||e==="recall",W=w?s>0:
(e==="append"||e==="leave")&&s===0;R(W,"kind","must be append or leave without a target, or edit or recall with one"),d!==
void 0&&(R(w,"expectedRevision","goes with an edit or a recall only"),$("expectedRevision",d))}var Jr=100;function Nt(i,e){return e.type==="tidemark.participation"&&e.timeline===i.inbox&&!e.source&&!e.sender}async function ms(i,e){
let{timeline:t="",event:n}=e.attributes??{};if(!ds(t)||i.isFeed(t))return;let s=i.change(t);if(n==="joined"||n==="change\
d")await Qr(i,n,e,s);else if(n==="removed")s?.left||i.emit({kind:"left",timeline:t}),s&&await it(i,s);else if(n==="delet\
ed"){if((!s||s.complete===0&&!s.left)&&i.emit({kind:"deleted",timeline:t,from:0}),!s)return;await _i(i,s,s.announced),await it(
i,s)}}async function Qr(i,e,t,n){let{timeline:s="",role:r,first_seq_id:o=""}=t.attributes??{},a=Math.max(1,/^\d{1,15}$/.
test(o)?l(o):0);n||(n=await i.create(s,a-1),n.floor=a,n.joinedMillis=Z(t.server_time)),et(i,n),n.role=r,n.listed=!0,i.emit(
{kind:e,timeline:s,role:n.role,to:a}),await F(i,n,a)}async function Ze(i,e,t){e.joinedMillis&&(e.joinedMillis=void 0,await Ei(
i,e,t))}function es(i,e){let t=l(e.last_seq_id);return Z(e.last_server_time)<i.joinedMillis?t:Math.max(0,t-Jr)}function fs(i,e){
Ne(i,e),e.turn++,Object.assign(e,Ve),e.overtaken=!0}function et(i,e){fs(i,e),e.left=void 0,e.stale=!0,e.unseen=!0}async function it(i,e){
e.doubt===P.Suspected&&(e.doubt=P.NoDoubt),e.joinedMillis=void 0,await ne(i,e),fs(i,e),e.left=!0,e.listed=!1,e.role=void 0,
e.rewound=void 0,e.cleared=void 0,e.hiding=void 0}function hs(i,e){se(i,e),e.announced=e.complete,e.wanted=[],e.unread=0,
e.stale=!1;for(let t of i.outbox)t.timeline===e.id&&t.state==="sent"&&ie(i,t)}async function $n(i,e,t){let n=String(t.preview?.
role??"").replace("PARTICIPANT_ROLE_","").toLowerCase(),s=n&&n!=="unspecified"?n:void 0;if(s===e.role)return;if(!s)return void await Ii(
i,e);let r=e.role?"changed":"joined";e.role=s,i.account.missed&&i.emit({kind:r,timeline:e.id,role:s,to:l(t.first_seq_id)})}
async function Ii(i,e){return e.unaccounted?(i.emit({kind:"left",timeline:e.id}),await it(i,e),!0):!1}function Le(i,e){e&&
i.link&&(i.link.listed=!1),!!i.account.missed!==e&&(i.account.missed=e,i.batch.puts.set(ee,JSON.stringify(i.account)))}function ps(i,e,t){
if(e.subscribed=!1,!e.left){if(e.role&&!e.resubscribed&&t.title==="PERMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=
_e(i,e,t),i.link.live||=e.unfollowable&&e.id===i.inbox}}function gs(i,e){for(let t of i.outbox)t.timeline===e.id&&(t.state===
"sending"&&(t.state="unknown"),ie(i,t));i.drop(e,y(1)),se(i,e),Ne(i,e),e.turn++,i.deleteKey(xt(e.id)),i.deleteKey(Ke(e.id)),
i.timelines.delete(e.id),i.pending.delete(e)}var Yr=1024;async function vs(i,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=Ni(i,n.timeline);s&&await qt(i,s,{message:n})}else if(t){let n=Ni(i,t.timeline);n&&await(e.head?Xr:e.caught_up?
Zr:F)(i,n,g(t))}else if(e.ended){let n=Ni(i,e.ended.metadata?.timeline);n&&ps(i,n,e.ended)}else e.receipt?await _n(i,e):
(e.signal||e.presence)&&i.emit({kind:"news",frame:e})}function Ni(i,e){let t=i.change(e);return!t&&e!==ye&&i.stats.strangers++,
t}function Xr(i,e,t){e.announced=Math.max(e.announced,t),e.id===i.inbox&&(i.link.listed=!1)}async function Zr(i,e,t){e.resubscribed=
!1,e.fromNow&&(e.fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await ne(i,e)),e.announced=Math.max(e.
announced,t),e.id===i.inbox&&(i.link.live=!0)}async function qt(i,e,t){let n=g(t.message);if(n<=e.complete)return;if(e.announced=
Math.max(e.announced,n),n===e.complete+1&&!I(e))return await bs(i,e,t),ne(i,e);e.lastPush=i.now;let s=e.parked.get(n);(s?
s.derived:i.parked<Yr)&&(e.parked.set(n,t),s||i.parked++)}async function ne(i,e){for(let t;!I(e)&&(t=e.parked.get(e.complete+
1));)e.parked.delete(e.complete+1),i.parked--,await bs(i,e,t);se(i,e,e.complete)}function se(i,e,t=1/0){for(let n of e.parked.
keys())n<=t&&e.parked.delete(n)&&i.parked--}async function bs(i,e,{message:t,derived:n}){if(!(e.digest&&await wt(e.digest,
t))){if(n)return;if(e.digest)return ys(i,e,g(t))}if(e.complete=g(t),e.digest=t.digest??"",i.put(e,t),zn(i,e,t),await Rn(
i,e,t),i.refersToConversation(t))return eo(i,t);if(vi(t))return ws(i,e,t);if(Nt(i,t))return ms(i,t);t.silent||(e.activityMillis=
Math.max(e.activityMillis,Z(t.server_time))),i.emit({kind:"arrived",timeline:e.id,new:t})}function ys(i,e,t){i.stats.differences++,
i.emit({kind:"damaged",timeline:e.id,to:t}),j(e)}async function eo(i,{source:e={},...t}){let n=i.change(e.timeline),s=!!t.
revises?.redacted,r=Math.max(1,g(e))-1;if(e.gone){n&&!n.left&&g(e)>=n.floor&&j(n);return}if(!n&&s)return;n??=await i.create(
e.timeline,r),n.left&&!s&&et(i,n),n.refused=!1,await Ze(i,n,r);let o={...t,timeline:n.id,seq_id:e.seq_id,digest:e.digest};
await qt(i,n,{message:o,derived:!0}),!(!s||n.doubt===P.Restored||n.complete>=g(o))&&((await i.shown(n,g(t.revises)))?.revision?.
redacted||await ws(i,n,o))}var to=(i,e)=>i&&e?Oe(i)===Oe(e):!i&&!e;async function ws(i,e,t){let n=t.revises,s=await i.shown(
e,g(n)),r=_(e.intervals,g(n));!r&&i.link.busy.has("pull")&&(e.revised??=new Set).add(g(n));let o=n.redacted||!(n.superseded||
n.gone||n.compacted);if(!s||!o||l(s.revision?.revision)>l(n.revision))return;let a=l(s.revision?.revision)===l(n.revision);
if(a&&to(s.revision?.time,t.server_time))return;let c=ze(s,t);if(c.revision={revision:n.revision,time:t.server_time,seq_id:t.
seq_id,redacted:!!n.redacted,original_content_hash:await Ee(s)},!r)return void(e.newest=c);i.put(e,c),a||i.emit({kind:"r\
evised",timeline:e.id,old:s,new:c})}async function F(i,e,t){if(t<=e.floor)return;i.emit({kind:"trimmed",timeline:e.id,from:e.
floor,to:t});let n=y(1,t-1);i.drop(e,n),e.floor=t,e.wanted=de(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&
(e.id===i.inbox&&!e.fromNow&&Le(i,!0),e.complete=n.last,e.announced=Math.max(e.announced,n.last),e.digest="",qe(i,e),await ne(
i,e))}async function is(i,e,t,n){let s=[];for(let[r,o]of t.entries()){let a=g(o);if(r>0&&(n=g(t[r-1])===a-1?t[r-1].digest:
""),!(I(e)||!_(e.wanted,a)||_(e.intervals,a)||e.revised?.has(a))){if(!await io(i,e,o,n)){ys(i,e,a);break}i.put(e,o),a===
e.complete&&(e.digest=o.digest??""),s=L(s,y(a,a))}}for(let r of s)i.emit({kind:"loaded",timeline:e.id,from:r.first,to:r.
last})}async function io(i,e,t,n){let s=await i.get(e,g(t)-1),r=await i.get(e,g(t)+1);return s&&(n=s.digest),(!n||await wt(
n,t))&&(!r||wt(t.digest??"",r))}function tt(i,{cluster_id:e="",epoch:t=0}={}){let n=`${e}/${t}`;if(n!==i.account.history){
if(i.account.history){i.emit({kind:"history_changed"});for(let s of i.timelines.keys()){let r=i.change(s);r.doubt=P.Restored,
se(i,r)}qn(i)}i.account.history=n,i.batch.puts.set(ee,JSON.stringify(i.account))}}var Lt="tidemark.salt",ks=16,no=/^[A-Za-z0-9_-]{22}$/,so=4096,xs=i=>he(i).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function Ss(i,e){if(e.kind==="recall"||e.attributes?.[Lt]!==void 0)return e;i.account.saltKey||(i.account.
saltKey=xs(yt(ks)),i.batch.puts.set(ee,JSON.stringify(i.account)));let t=await Me(z(`${i.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[Lt]:xs(t.subarray(0,ks))};return z(Object.entries(n).flat().join("")).length>so?e:{...e,attributes:n}}
function G(i){if(!no.test(i.attributes?.[Lt]??""))return i;let e={...i.attributes};return delete e[Lt],{...i,attributes:e}}
function Ts(i){return i.kind==="arrived"?{...i,new:G(i.new)}:i.kind==="revised"?{...i,old:G(i.old),new:G(i.new)}:"operat\
ion"in i?{...i,operation:G(i.operation)}:i}var Li=(i,e)=>!e.revises&&!Nt(i,e);async function Ps(i,e,t,n){t=Math.min(t||e.complete,e.complete);let[s,r]=await ro(i,e,
t,Math.max(0,n)),o=t+1-s.length,a=r>0&&o>e.floor&&!e.left,c=s.length-(n-r),d=a?Math.max(e.floor,o-Math.max(r,c)):o,v={timeline:e.
saved,messages:s.filter(w=>Li(i,w)),pending:i.outbox.filter(w=>w.timeline===e.id).map(w=>({...w})),loading:a,older:d>e.floor&&
(!e.left||!!_(e.intervals,d-1))},f=y(d,o-1);return kt(e.intervals.reduce(L,e.wanted),f)?[v]:[v,f]}async function ro(i,e,t,n){
let s=_(e.intervals,t)?.first??1/0,r=[],o=0;for(;o<n&&t>=s;){let a=Math.min(Math.max(n-o,r.length-o),t+1-s),c=await i.read(
e,y(t+1-a,t)),d=c.length;for(;d>0&&o<n;)Je(c[--d])&&o++;r=c.slice(d).concat(r),t-=a}return[r,n-o]}var Os=te(""),Es=Object.keys(Os),Ms=[...Es,...bn],jt=class i{failed;#e;constructor(e){this.#e=e}static async open(e,t){ls(
t);let n=await vn(e,`${t.user}#${t.device}`,t.migrations??[]),s=new Mt(t,e,n),r=new Map((await be(e,"p","q")).map(o=>[o.
timeline,o]));for(let o of await be(e,"t","u")){if(Es.some(a=>typeof o[a]!=typeof Os[a]))throw Ae("a timeline lacks a fi\
eld");r.has(o.id)&&(o.newest=r.get(o.id)),s.timelines.set(o.id,Ot(o,o))}s.outbox=await be(e,"o","p");for(let o of s.outbox){
if(!s.timelines.has(o.timeline))throw Ae("an operation lacks its timeline");o.state==="sending"&&Object.assign(o,{state:"\
unknown",maybe:!0})}return new i(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return Li(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),t=>t.saved).sort((t,n)=>n.activityMillis-t.activityMillis||ge(t.id,n.id))}outbox(){return this.#e.
outbox.map(e=>({...e}))}messages(e,t=y(1)){let n=this.#e.timelines.get(e);return this.#s(async()=>n?this.#e.read(n,t):[])}async window(e,t,n){
let s=this.#e.timelines.get(e)??Ot(te(e),te(e));return this.#s(()=>Ps(this.#e,s,t,n))}tick(e){return this.#i(e,()=>{})}connected(e){
return this.#i(e,async t=>{Pi(t),t.link=new Et,t.gateway={modern:!1,previews:Bn,unfollowed:[]},await ji(t,t.inbox,!0),t.
config.withoutPushes||(await ji(t,t.deviceInbox,!1),await ji(t,ye,!0));for(let n of t.timelines.values())Object.assign(n,
Ve),n.revised=void 0,t.pending.add(n)})}disconnected(e){return this.#i(e,Pi)}receive(e,...t){return this.#i(e,async n=>{
if(n.link)for(let s of t){let r=l(s.id),o=n.link.waiting.get(r);n.link.waiting.delete(r),await(r===0?vs(n,s):o?.(s))}})}async follow(e,t,n){
qi(t);let s=Object.values(T).includes(n)&&t!==this.inbox;return R(s,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#i(e,async r=>{let o=r.change(t)??await r.create(t,0);n===T.OnScreen&&o.priority!==n&&(o.stale=!0,o.unseen=
!0),o.probed&&=o.priority>T.Background,o.priority=n,o.refused=o.unfollowable=!1})}async load(e,t,{first:n,last:s}){return $(
"first",n),$("last",s),this.#t(e,t,r=>{r.wanted=L(r.wanted,y(Math.max(n,r.floor),Math.min(s,r.complete)))})}async markRead(e,t,n){
return $("seq",n),this.#t(e,t,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,s.complete),s.uncounted=!0)})}async markUnread(e,t,n){
return $("seq",n),R(n>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,t,s=>En(s,n))}clear(e,t){
return this.#n(e,t,n=>wi(this.#e,n,!1))}hide(e,t){return this.#n(e,t,n=>wi(this.#e,n,!0))}forget(e,t){return this.#n(e,t,
n=>gs(this.#e,n))}markConsumed(e,t,n,s){return this.#t(e,t,r=>{r.consumed===n&&(r.consumed=Math.min(s,r.complete))})}async submit(e,t,{
salted:n=!1}={}){if(us(t),Re(this.#e,t.timeline,t.id))throw new x("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(
t.id)} already`);return this.#i(e,async s=>{s.timelines.has(t.timeline)||await s.create(t.timeline,0);let r=t.kind==="ed\
it"?await Pn(s,t):t;Si(s,n&&t.kind!=="leave"?await Ss(s,r):r)})}retry(e,t,n){return this.#i(e,async s=>{let r=Re(s,t,n);
r?.reason===Dt&&(r.expectedRevision=await bi(s,r)),delete r?.detail,r?.reason&&ke(s,Object.assign(r,{reason:"",attempts:0,
sinceMillis:e}))})}discard(e,t,n){return this.#i(e,s=>{let r=Re(s,t,n);r&&r.state!=="sending"&&ie(s,r)})}#t(e,t,n){return this.#i(
e,s=>{let r=s.change(t);return r&&n(r)})}async#n(e,t,n){return R(!this.isFeed(t),"timeline","must not be one that the de\
vice always follows"),this.#t(e,t,n)}async#s(e){if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.
failed=q(t,"STORE")}}#i(e,t){let n=this.#e;return this.#s(async()=>{n.now=e,n.out={frames:[],events:[],changed:[]},n.batch=
{deletes:[],puts:new Map},await t(n);for(let s of[...n.touched].sort((r,o)=>ge(r.id,o.id)))await oo(n,s);Ln(n),n.link&&await cs(
n);for(let[s,r]of n.written)for(let[o,a]of r)n.batch.puts.set(ve(s,o),JSON.stringify(a));return n.touched.clear(),n.written.
clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(n.batch),n.out})}};async function ji(i,e,t){i.timelines.
has(e)||((await i.create(e,0)).fromNow=t),i.timelines.get(e).priority===T.Background&&(i.change(e).priority=T.Followed)}
async function oo(i,e){if(i.out.changed.push(e.id),!i.timelines.has(e.id))return;!e.left&&Xe(i,e,e.announced)&&await Wn(
i,e),Un(i,e),await Jn(i,e),e.left&&hs(i,e),e.stale&&=!i.isFeed(e.id),e.hidden=(e.hiddenAt??0)>=e.floor&&!e.newest&&e.unread===
0||void 0;let t=e.saved?.unread??0;if(e.unread!==t&&i.emit({kind:"unread",timeline:e.id,from:t,to:e.unread}),e.announced<=
e.complete?e.holeSince=J:e.holeSince===J&&(e.holeSince=e.lastPush=i.now),Ms.some(n=>e[n]!==e.saved?.[n])){let n=Ms.filter(
s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[s,e[s]])),i.batch.puts.set(xt(e.id),JSON.stringify({...e.saved,newest:void 0}))}
i.pending.add(e)}var ao=256,co=256,je=class i{constructor(e,t){this.options=e;this.#e=t,this.#t=new Ct(e,{connected:n=>this.#b((s,r)=>(this.#d=
n,s.connected(r))),frame:n=>this.#y(n),disconnected:()=>{this.#c=void 0,this.#b((n,s)=>n.disconnected(s))},statusChanged:()=>this.#k(
n=>n.of==="status")}),this.#b((n,s)=>n.tick(s))}options;#e;#t;#n=new Set;#s=new Map;#i=new Set;#r=Promise.resolve();#o;#d;#c;#a;#l=0;#u=0;static async open(e){
await fn();let t=await jt.open(e.store,e).catch(n=>Promise.reject(q(n,"STORE")));return new i(e,t)}get clockOffset(){return this.#t.
status.clockOffset}#h={submit:e=>this.#m((t,n)=>t.submit(n,e,{salted:!0})),retry:(e,t)=>this.#m((n,s)=>n.retry(s,e,t)),discard:(e,t)=>this.#m(
(n,s)=>n.discard(s,e,t)),follow:(e,t)=>this.#m((n,s)=>n.follow(s,e,t)),load:(e,t)=>this.#m((n,s)=>n.load(s,e,t)),markRead:(e,t)=>this.#m(
(n,s)=>n.markRead(s,e,t)),markUnread:(e,t)=>this.#m((n,s)=>n.markUnread(s,e,t)),clear:e=>this.#m((t,n)=>t.clear(n,e)),hide:e=>this.#m(
(t,n)=>t.hide(n,e)),forget:e=>this.#m((t,n)=>t.forget(n,e)),watch:async(e,t)=>this.#t.watch({presence:e,receipts:t}),call:e=>this.#t.
call(e),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.stats(),messages:(e,t)=>this.#g(()=>this.#e.messages(
e,t)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(G)),logout:()=>this.close().then(()=>Tt(this.options.store))};run(e,...t){
return this.#h[e](...t)}observe(e,t){let n={query:e,observer:t,due:!1};return this.#n.add(n),this.#T(n),()=>{this.#n.delete(
n)}}consume(e,t){this.#s.set(e,t),this.#g(async()=>this.#e.timelines().forEach(n=>this.#w(n.id))).catch(st)}close(){return this.#g(
async()=>this.#p(fe())).catch(st)}#p(e){this.#o??=e,clearTimeout(this.#a),this.#t.fail(e)}#f(){return this.#u=Math.max(this.#u,
this.#l-Date.now()),this.#l=Date.now()+this.#u}#g(e){let t=this.#r.then(()=>this.#o?Promise.reject(this.#o):e());return this.#r=
t.catch(()=>this.#e.failed&&this.#p(this.#e.failed)),t}#m(e){return this.#g(async()=>this.#v(await e(this.#e,this.#f())))}#b(e){
this.#m(e).catch(st)}#y(e){if(this.#c&&this.#c.length<ao)return void this.#c.push(e);let t=this.#c=[e];this.#b((n,s)=>(this.#c===
t&&(this.#c=void 0),n.receive(s,...t)))}#v({frames:e,events:t,changed:n,wake:s}){if(clearTimeout(this.#a),s!==void 0){let a=Math.
min(Math.max(0,s-this.#f()),2147483647);this.#a=setTimeout(()=>this.#b((c,d)=>c.tick(d)),a)}for(let a of e)this.#d.send(
a);let r=new Set(t.flatMap(a=>"operation"in a?[a.timeline]:[]));this.#k(a=>a.of==="window"?n.includes(a.timeline)||r.has(
a.timeline):a.of==="outbox"?r.size>0:a.of==="timelines"&&n.length>0);let{onEvent:o}=this.options;if(o)for(let a of t)queueMicrotask(
()=>o(Ts(a)));for(let a of n)this.#w(a)}#k(e){for(let t of this.#n)e(t.query)&&this.#T(t)}#T(e){if(e.due)return;e.due=!0;
let t=n=>queueMicrotask(()=>this.#n.has(e)&&e.observer(n()));if(e.query.of==="status")return t(()=>(e.due=!1,this.#t.status));
this.#g(async()=>{e.due=!1;let n=this.#n.has(e)&&await this.#x(e.query);t(()=>n)}).catch(st)}async#x(e){let t=this.#e;if(e.
of==="outbox")return t.outbox().map(G);if(e.of!=="window")return t.timelines().filter(c=>!c.hidden&&!t.isFeed(c.id)).map(
As);let[n,s]=await t.window(e.timeline,e.last,e.count);s&&this.#v(await t.load(this.#f(),e.timeline,s));let{timeline:r,messages:o,
pending:a}=n;return{...n,timeline:As(r),messages:o.map(G),pending:a.map(G)}}#w(e){for(let[t,n]of this.#s){let s=this.#e.
timeline(e);!s||!e.startsWith(t)||s.consumed>=s.complete||this.#i.has(e)||(this.#i.add(e),this.#S(e,n).catch(st))}}async#S(e,t){
let[n,s,r]=await this.#g(async()=>{let o=this.#e.timeline(e)??te(e),a=Math.min(Math.max(o.consumed,o.floor-1)+co,o.complete);
return[o.consumed,a,await this.#e.messages(e,y(o.consumed+1,a))]});for(let o of r)for(;!this.#o&&!await lo(t,o);)await new Promise(
a=>setTimeout(a,De));await this.#m((o,a)=>(this.#i.delete(e),o.markConsumed(a,e,n,s)))}};function As(i){let e=i.newest&&
G(i.newest);return e===i.newest?i:{...i,newest:e}}function st(){}async function lo(i,e){try{return await i(G(e)),!0}catch{
return!1}}var Ft=class i{inbox;settings;#e;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=t}static async open(e){
return new i(e.user,await je.open(e))}send(e,t){return this.submit({...t,kind:"append",timeline:e})}edit(e,t,n){return this.
submit({...n,kind:"edit",timeline:e,target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,target:t})}leave(e){
return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){
let t=e.id||Pe(),n=e.kind==="append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=he(e.payload??""),r=e.silent?
{[Pt]:"",...e.attributes}:e.attributes;return await this.#e.run("submit",{...e,id:t,payload:s,attributes:r,clientTime:e.
clientTime||n}),t}retry(e,t){return this.#e.run("retry",e,t)}discard(e,t){return this.#e.run("discard",e,t)}follow(e,t){
return this.#e.run("follow",e,t)}load(e,t){return this.#e.run("load",e,t)}markRead(e,t){return this.#e.run("markRead",e,
t)}markUnread(e,t){return this.#e.run("markUnread",e,t)}clear(e){return this.#e.run("clear",e)}hide(e){return this.#e.run(
"hide",e)}forget(e){return this.#e.run("forget",e)}watch(e,t){return this.#e.run("watch",e,t)}call(e){return this.#e.run(
"call",e)}setOnline(e){return this.#e.run("setOnline",e)}stats(){return this.#e.run("stats")}messages(e,t){return this.#e.
run("messages",e,t)}status(e){return this.#e.observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){
return this.#e.observe({of:"timelines"},e)}window(e,t,n,s){return $("last",t),$("count",n),this.#e.observe({of:"window",
timeline:e,last:t,count:n},s)}consume(e,t){this.#e.consume(e,t)}close(){return this.#e.close()}logout(){return this.#e.run(
"logout")}};function Bt(i){return new Promise(e=>i.aborted?e(0):i.addEventListener("abort",e))}var Ut=class{constructor(e,t,n,s){this.
name=e;this.fenced=t;this.ended=n;this.hold=s;this.#i=e+`
fenced`,this.#r=e+`
term `;let r={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),r),globalThis.document?.addEventListener("resume",()=>this.#o(!1),r),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),r),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),r)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#n=!1;#s=Promise.
resolve();#i;#r;run(){let e=()=>this.#d().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#i,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),n=t.find(r=>r.name===this.name)?.clientId;
!(this.fenced&&t.some(r=>r.name===this.#i&&r.clientId===n))||this.#t||!e()||(this.#n=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#d(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#n?{steal:!0}:
{signal:e.signal};this.#n=!1;try{this.#t?await Bt(e.signal):await navigator.locks.request(this.name,t,()=>this.#c(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#c(e){if(e.signal.aborted)return;let t=Pe(),n=navigator.locks.
request(this.#r+t,async()=>{let{held:s=[]}=await navigator.locks.query(),o=s.filter(a=>a.name.startsWith(this.#r)).map(a=>a.
name.slice(this.#r.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,n]),await Promise.race([Bt(e.signal),n]),this.fenced&&this.#t||await n}};var uo=5e3,Ht=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#n;#s=Promise.resolve();async run(){
let{id:e,over:t}=this.term,n;this.#r();try{n=await this.host.openStore();let o=c=>this.#i({is:"event",from:e,event:c}),a=this.#n=
await je.open({...this.host.options,store:n,onEvent:o});a.observe({of:"status"},({phase:c,error:d})=>{c==="failed"&&d.reason!==
"CLOSED"&&this.#o(d)}),this.host.consumers.forEach((c,d)=>a.consume(d,c)),this.#r()}catch(o){this.#o(Fe(o))}await Bt(t),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#n?.close(),this.#n?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
r=setTimeout(()=>s.abort(),uo);await Promise.allSettled(this.#t.map(o=>this.#l(o,s.signal,()=>{}))),clearTimeout(r)}consume(e,t){
this.#n?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#r(
e.from);case"resigned":return this.#r();case"request":return this.#d(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#i(e){this.term.over.aborted||
this.host.say(e)}#r(e){this.#i({is:this.#n?"holder":"opening",from:this.term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(t=>t!==this.host.id),this.#i({is:"failed",from:this.term.id,error:e}))}#d(e,t,n){let s=this.#n,
r=this.#a(e),o=this.term.id,a=f=>this.#i({is:"result",from:o,to:e,id:t,result:f});if("query"in n){let f=W=>this.#c(W,a),
w=n.query.of==="status"?f:a;return void r.observations.set(t,s.observe(n.query,w))}let{command:c,args:d}=n;c==="watch"&&
(r.watch=d),c==="setOnline"&&this.#i({is:"online",from:o,online:!!d[0]}),(c==="watch"?this.#u():s.run(c,...d)).then(a,f=>this.#i(
{is:"result",from:o,to:e,id:t,error:Fe(f)})).then(()=>c==="logout"&&this.#o(Fe(fe())))}#c(e,t){let n=async()=>{e.phase===
"stopped"&&await this.#n.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(n).then(()=>t(e))}#a(e){let t=this.#e.
get(e);if(t)return t;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(r=>r()),this.#u());return this.#l(e,this.term.over,s).catch(()=>{}),n}#l(e,t,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:t},n)}#u(){let e=t=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[t]))];return this.#n.run(
"watch",e(0),e(1))}};function Fe(i){let{reason:e,message:t}=q(i,"STORE");return{reason:e,message:t}}var Ui="records",Cs=0,Ds=i=>[i];async function $i(i,e){let t=new Hi(i,e);return await t.open(),{async scan(n,s){if(s<n)return[];let r=IDBKeyRange.bound(
n,s),[o,a]=await t.transact("readonly",d=>[d.getAllKeys(r),d.getAll(r)]),c=a.result;return o.result.map((d,v)=>[d,c[v]])},
commit:n=>t.transact("readwrite",s=>{for(let[r,o]of n.deletes)r<=o&&s.delete(IDBKeyRange.bound(r,o));for(let[r,o]of n.puts)
s.put(o,r)}),close:()=>t.end()}}var Fi=()=>new x("STORE","the browser has cleared the local store"),mo=["InvalidStateErr\
or","AbortError","UnknownError"],Hi=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#n;#s;async open(){try{
if(this.#t=await this.#r(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let n of e)t.put("",Ds(n))})}catch(e){throw this.end(q(e,"STORE"))}}end(e=new x("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#s??=e}transact(e,t){return this.#o(e,t).catch(async n=>{if(this.#s||!mo.
includes(n?.name))throw n;return await(this.#n??=this.#i().finally(()=>this.#n=void 0)),this.#o(e,t)}).catch(n=>Promise.
reject(this.#s??q(n,"STORE")))}async#i(){this.#e.close(),await this.#r()!==this.#t&&this.end(Fi())}async#r(){let e=N(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(Ui).put(Math.random(),Cs);this.end(Fi()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(St()):e.error)});t.onversionchange=({newVersion:n})=>this.
end(n===null?Fi():St());try{return(await Bi(t,"readonly",n=>n.get(Cs))).result}finally{this.#e=t,this.#s&&t.close()}}async#o(e,t){
let{term:n}=this;if(this.#s||n?.over.aborted)throw this.end();if(!n)return Bi(this.#e,e,t);let s=Ds(n.id),r;try{let o=await Bi(
this.#e,e,a=>(e==="readonly"?r=a.count(s):(a.add("",s),a.delete(s)),t(a)));if(!r?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw n.end(),this.end()}};function Bi(i,e,t){return new Promise((n,s)=>{let r=i.transaction(Ui,
e,{durability:"strict"});r.onabort=()=>s(r.error??"the transaction was aborted");try{let o=t(r.objectStore(Ui));r.oncomplete=
()=>n(o),r.commit?.()}catch(o){s(o),r.abort()}})}async function Wi(i){N(globalThis.navigator?.locks,"navigator.locks","use Device.open"),N(globalThis.BroadcastChannel,"B\
roadcastChannel","use Device.open");let e=new Ki(i);return await e.run("stats"),new Ft(i.user,e)}var _s=1e3,fo=2,Gi=6,Ki=class{constructor(e){
this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#t);let{signal:t}=this.#s;
this.#d=new Ut(this.#t,!e.store,t,n=>this.#M(n)),this.#i=navigator.locks.request(`${this.#t}/${this.#e}`,()=>{this.#n.onmessage=
({data:s})=>this.#k(s),this.#v({is:"who",from:this.#e});let n=setInterval(()=>this.#O(),_s);return this.#d.run().finally(
()=>clearInterval(n))}).catch(n=>this.#S(q(n,"STORE"))),this.observe({of:"status"},n=>this.#f=n)}options;#e=Pe();#t;#n;#s=new AbortController;#i;#r=new Map;#o=new Map;#d;#c=0;#a;#l;#u=0;#h=!1;#p=Date.
now();#f={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#g;#m=!1;get clockOffset(){return this.#f.clockOffset}run(e,...t){
return e==="logout"&&this.#s.signal.aborted?this.#b():(e==="watch"&&(this.#g=t),e==="setOnline"&&(this.#m=!t[0]),new Promise(
(n,s)=>{this.#s.signal.throwIfAborted(),this.#y({request:{command:e,args:structuredClone(t)},resolve:n,reject:s})}))}observe(e,t){
let n=this.#y({request:{query:e},resolve:t});return this.#s.signal.aborted?this.#P(n):this.#h&&e.of==="status"&&queueMicrotask(
()=>this.#w(n,this.#f)),()=>{this.#r.delete(n),this.#a&&this.#v({is:"unsubscribe",from:this.#e,to:this.#a,id:n})}}consume(e,t){
this.#o.set(e,t),this.#l?.consume(e,t)}async close(){this.#a&&await this.run("markRead","",0).catch(()=>{}),this.#S(fe()),
await this.#i}async#b(){await this.#i,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw fe();
let t=await(this.options.store??$i)(this.#t);await Tt(t).finally(()=>t.close?.())})}#y(e){let t=++this.#c;return this.#r.
set(t,e),this.#a&&this.#v({is:"request",from:this.#e,to:this.#a,id:t,request:e.request}),t}#v(e){this.#s.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#l?.term.id)&&this.#n.postMessage(e),queueMicrotask(()=>this.#k(e)))}#k(e){if(!this.#s.
signal.aborted&&(this.#l?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#E(e.from),e.is){case"holder":return this.#T(e.from);case"result":return e.from===this.#a?this.#w(e.id,e.result,e.error):
void 0;case"online":return void(this.#m=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#S(
new x(e.error.reason,e.error.message))}}#T(e){if(e===this.#a)return;let t=!!this.#a;this.#a=e,this.#h=!1,this.#x(e,t),this.#m&&
this.#y({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#g&&this.#y({request:{command:"watch",args:this.#g},
resolve(){}})}#x(e,t=!0){let n=this.#e;for(let[s,r]of this.#r)r.repeated=t,t&&"query"in r.request&&this.#v({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#v({is:"request",from:n,to:e,id:s,request:r.request})}#w(e,t,n){let s=this.#r.get(e);s&&"co\
mmand"in s.request&&this.#r.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(t):s?.reject?.(new x(
n.reason,n.message))}#S(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#n.close();for(let t of this.#r.keys())this.#P(
t)}}#P(e){let{request:t,reject:n}=this.#r.get(e),s=this.#s.signal.reason,r={...this.#f,phase:"failed",error:Fe(s)};"quer\
y"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#w(e,r)),n?.(s)}async#M(e){let{options:t}=this,n=this.#t,s=()=>t.
store?.(n)??$i(n,e),r={id:this.#e,name:n,options:t,consumers:this.#o,openStore:s,say:this.#v.bind(this)};this.#l=new Ht(
r,e),await this.#l.run()}#O(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#p>Gi*_s;if(this.#p=Date.now(),e&&this.#a&&
this.#a!==this.#l?.term.id&&this.#x(this.#a),++this.#u%fo===0&&this.#v({is:"who",from:this.#e}),!(this.#u<Gi)){if(!this.#h){
this.#h=!0;let t=Fe(D("the tab that holds the store does not answer"));this.#A({...this.#f,phase:"connecting",error:t})}
this.#d.takeOver(()=>this.#u>=Gi).catch(()=>{})}}#E(e){this.#u=0,!(e!==this.#a||!this.#h)&&(this.#h=!1,this.#x(e))}#A(e){
for(let[t,{request:n}]of this.#r)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#w(t,e))}};function zi(i,e){let t=e.filter(n=>n.unread>0);return{unread:t.reduce((n,s)=>Vi(i,s,!0)?n+s.unread:n,0),dot:t.some(n=>Vi(
i,n,!1))}}function Vi(i,e,t){return t&&i.muted?!1:!!(i.timelines?.includes(e.id)||i.match?.(e)||i.children?.some(n=>Vi(n,
e,t)))}function Ji(i,e=N(globalThis.WebSocket,"WebSocket","pass one")){return Sn(i,(t,n)=>{let s=new e(t.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),r=[];return s.addEventListener("open",()=>{r?.forEach(o=>s.send(o)),r=void 0}),s.addEventListener(
"message",({data:o})=>{try{n.frame(JSON.parse(String(o)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
D("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(D("the WebSocket was closed"))),{send:o=>r?r.push(
JSON.stringify(o)):s.send(JSON.stringify(o)),close:()=>s.close()}})}async function rt(i,e,t){let n=t?{Authorization:"Bearer "+t}:void 0,s=await fetch("api/"+i,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new ce("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var Is=async()=>(await rt("gateways")).map(i=>i.startsWith("/")?location.origin+i:i),Rs=()=>rt(
"search-server"),Gt=(i,e)=>rt("sign-in",{user:i,device:e}),$t=class{constructor(e){this.session=e}session;token=()=>rt("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}pushKey(){return this.#e("p\
ush-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,t){return rt(e,t,await this.token())}};var Ns=11;function ho(i,e){var t=e.attributes,n,s,r,o,a;if(!(e.nodeType===Ns||i.nodeType===Ns)){for(var c=t.length-1;c>=
0;c--)n=t[c],s=n.name,r=n.namespaceURI,o=n.value,r?(s=n.localName||s,a=i.getAttributeNS(r,s),a!==o&&(n.prefix==="xmlns"&&
(s=n.name),i.setAttributeNS(r,s,o))):(a=i.getAttribute(s),a!==o&&i.setAttribute(s,o));for(var d=i.attributes,v=d.length-
1;v>=0;v--)n=d[v],s=n.name,r=n.namespaceURI,r?(s=n.localName||s,e.hasAttributeNS(r,s)||i.removeAttributeNS(r,s)):e.hasAttribute(
s)||i.removeAttribute(s)}}var Kt,po="http://www.w3.org/1999/xhtml",A=typeof document>"u"?void 0:document,go=!!A&&"conten\
t"in A.createElement("template"),vo=!!A&&A.createRange&&"createContextualFragment"in A.createRange();function bo(i){var e=A.
createElement("template");return e.innerHTML=i,e.content.childNodes[0]}function yo(i){Kt||(Kt=A.createRange(),Kt.selectNode(
A.body));var e=Kt.createContextualFragment(i);return e.childNodes[0]}function wo(i){var e=A.createElement("body");return e.
innerHTML=i,e.childNodes[0]}function ko(i){return i=i.trim(),go?bo(i):vo?yo(i):wo(i)}function Wt(i,e){var t=i.nodeName,n=e.
nodeName,s,r;return t===n?!0:(s=t.charCodeAt(0),r=n.charCodeAt(0),s<=90&&r>=97?t===n.toUpperCase():r<=90&&s>=97?n===t.toUpperCase():
!1)}function xo(i,e){return!e||e===po?A.createElement(i):A.createElementNS(e,i)}function So(i,e){for(var t=i.firstChild;t;){
var n=t.nextSibling;e.appendChild(t),t=n}return e}function Qi(i,e,t){i[t]!==e[t]&&(i[t]=e[t],i[t]?i.setAttribute(t,""):i.
removeAttribute(t))}var Ls={OPTION:function(i,e){var t=i.parentNode;if(t){var n=t.nodeName.toUpperCase();n==="OPTGROUP"&&
(t=t.parentNode,n=t&&t.nodeName.toUpperCase()),n==="SELECT"&&!t.hasAttribute("multiple")&&(i.hasAttribute("selected")&&!e.
selected&&(i.setAttribute("selected","selected"),i.removeAttribute("selected")),t.selectedIndex=-1)}Qi(i,e,"selected")},
INPUT:function(i,e){Qi(i,e,"checked"),Qi(i,e,"disabled"),i.value!==e.value&&(i.value=e.value),e.hasAttribute("value")||i.
removeAttribute("value")},TEXTAREA:function(i,e){var t=e.value;i.value!==t&&(i.value=t);var n=i.firstChild;if(n){var s=n.
nodeValue;if(s==t||!t&&s==i.placeholder)return;n.nodeValue=t}},SELECT:function(i,e){if(!e.hasAttribute("multiple")){for(var t=-1,
n=0,s=i.firstChild,r,o;s;)if(o=s.nodeName&&s.nodeName.toUpperCase(),o==="OPTGROUP")r=s,s=r.firstChild,s||(s=r.nextSibling,
r=null);else{if(o==="OPTION"){if(s.hasAttribute("selected")){t=n;break}n++}s=s.nextSibling,!s&&r&&(s=r.nextSibling,r=null)}
i.selectedIndex=t}}},ot=1,js=11,Fs=3,Bs=8;function le(){}function To(i){if(i)return i.getAttribute&&i.getAttribute("id")||
i.id}function Po(i){return function(t,n,s){if(s||(s={}),typeof n=="string")if(t.nodeName==="#document"||t.nodeName==="HT\
ML"){var r=n;n=A.createElement("html"),n.innerHTML=r}else if(t.nodeName==="BODY"){var o=n;n=A.createElement("html"),n.innerHTML=
o;var a=n.querySelector("body");a&&(n=a)}else n=ko(n);else n.nodeType===js&&(n=n.firstElementChild);var c=s.getNodeKey||
To,d=s.onBeforeNodeAdded||le,v=s.onNodeAdded||le,f=s.onBeforeElUpdated||le,w=s.onElUpdated||le,W=s.onBeforeNodeDiscarded||
le,V=s.onNodeDiscarded||le,ci=s.onBeforeElChildrenUpdated||le,di=s.skipFromChildren||le,lt=s.addChild||function(h,p){return h.
appendChild(p)},Ue=s.childrenOnly===!0,re=Object.create(null),ut=[];function mt(h){ut.push(h)}function dn(h,p){if(h.nodeType===
ot)for(var S=h.firstChild;S;){var b=void 0;p&&(b=c(S))?mt(b):(V(S),S.firstChild&&dn(S,p)),S=S.nextSibling}}function ft(h,p,S){
W(h)!==!1&&(p&&p.removeChild(h),V(h),dn(h,S))}function li(h){if(h.nodeType===ot||h.nodeType===js)for(var p=h.firstChild;p;){
var S=c(p);S&&(re[S]=p),li(p),p=p.nextSibling}}li(t);function ui(h){v(h);for(var p=h.firstChild;p;){var S=p.nextSibling,
b=c(p);if(b){var k=re[b];k&&Wt(p,k)?(p.parentNode.replaceChild(k,p),ht(k,p)):ui(p)}else ui(p);p=S}}function mr(h,p,S){for(;p;){
var b=p.nextSibling;(S=c(p))?mt(S):ft(p,h,!0),p=b}}function ht(h,p,S){var b=c(p);if(b&&delete re[b],!S){var k=f(h,p);if(k===
!1||(k instanceof HTMLElement&&(h=k,li(h)),i(h,p),w(h),ci(h,p)===!1))return}h.nodeName!=="TEXTAREA"?fr(h,p):Ls.TEXTAREA(
h,p)}function fr(h,p){var S=di(h,p),b=p.firstChild,k=h.firstChild,Se,X,Te,gt,oe;e:for(;b;){for(gt=b.nextSibling,Se=c(b);!S&&
k;){if(Te=k.nextSibling,b.isSameNode&&b.isSameNode(k)){b=gt,k=Te;continue e}X=c(k);var vt=k.nodeType,ae=void 0;if(vt===b.
nodeType&&(vt===ot?(Se?Se!==X&&((oe=re[Se])?Te===oe?ae=!1:(h.insertBefore(oe,k),X?mt(X):ft(k,h,!0),k=oe,X=c(k)):ae=!1):X&&
(ae=!1),ae=ae!==!1&&Wt(k,b),ae&&ht(k,b)):(vt===Fs||vt==Bs)&&(ae=!0,k.nodeValue!==b.nodeValue&&(k.nodeValue=b.nodeValue))),
ae){b=gt,k=Te;continue e}X?mt(X):ft(k,h,!0),k=Te}if(Se&&(oe=re[Se])&&Wt(oe,b))S||lt(h,oe),ht(oe,b);else{var hi=d(b);hi!==
!1&&(hi&&(b=hi),b.actualize&&(b=b.actualize(h.ownerDocument||A)),lt(h,b),ui(b))}b=gt,k=Te}mr(h,k,X);var un=Ls[h.nodeName];
un&&un(h,p)}var O=t,pt=O.nodeType,ln=n.nodeType;if(!Ue){if(pt===ot)ln===ot?Wt(t,n)||(V(t),O=So(t,xo(n.nodeName,n.namespaceURI))):
O=n;else if(pt===Fs||pt===Bs){if(ln===pt)return O.nodeValue!==n.nodeValue&&(O.nodeValue=n.nodeValue),O;O=n}}if(O===n)V(t);else{
if(n.isSameNode&&n.isSameNode(O))return;if(ht(O,n,Ue),ut)for(var mi=0,hr=ut.length;mi<hr;mi++){var fi=re[ut[mi]];fi&&ft(
fi,fi.parentNode,!1)}}return!Ue&&O!==t&&t.parentNode&&(O.actualize&&(O=O.actualize(t.ownerDocument||A)),t.parentNode.replaceChild(
O,t)),O}}var Mo=Po(ho),Us=Mo;function u(i,e={},...t){let n=document.createElement(i);for(let[s,r]of Object.entries(e))r!==!1&&r!==void 0&&n.setAttribute(
s,String(r));return n.append(...t.filter(s=>!!s)),n}var ue=i=>Object.keys(i).filter(e=>i[e]).join(" "),m=(i,e)=>i.querySelector(
e),Vt=i=>document.importNode(m(document,"#"+i).content.firstElementChild,!0);function me(i,e){Us(i,u(i.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,n){return n.toggleAttribute(
"open",t.hasAttribute("open")),!t.isEqualNode(n)}})}function C(i,e){i.textContent!==e&&(i.textContent=e)}function xe(i,e){
i.addEventListener("click",t=>{let n=t.target.closest("button");n&&e(n.dataset)})}async function at(i,e){let t=i.querySelectorAll(
"button");t.forEach(n=>n.disabled=!0);try{await e(),m(i,".error").textContent=""}catch(n){m(i,".error").textContent=n.message}
t.forEach(n=>n.disabled=!1)}function zt(i,e){i.onsubmit=t=>{t.preventDefault(),at(i,()=>e(n=>String(new FormData(i).get(
n)??"").trim()))}}function Jt(i,e){return e.dataset.colour=String([...i].reduce((t,n)=>(t*31+n.codePointAt(0))%1009,0)%6),
e}var Qt="service:chat",M=i=>pe(i).replace(/^user:/,"");var ct=50,Yt=class{constructor(e,t){this.account=e;this.timeline=t}account;timeline;window;members=[];count=0;#e;#t=0;get id(){
return this.timeline.id}get isGroup(){return!!this.timeline.attributes?.title}get partner(){return this.timeline.attributes?.
between?.split(" ").find(e=>e!==this.account.principal)}get title(){return this.timeline.attributes?.title??M(this.partner)}get moderates(){
return this.timeline.role==="moderator"}get others(){return this.partner?[M(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}show(e){e<=this.count||(this.count=e,this.#e?.(),this.#e=this.account.device.window(
this.id,0,e,t=>{this.window=t,this.account.changed()}))}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.
id,page_size:1e3}},n=await this.account.device.call(t).catch(()=>{});!n?.list_participants||e!==this.#t||(this.members=(n.
list_participants.participants??[]).map(({user:s,role:r})=>({principal:s,name:M(s),moderator:r==="PARTICIPANT_ROLE_MODER\
ATOR"})),this.account.changed())}close(){this.#e?.(),this.window=void 0,this.count=0}};var Hs=2e3,Xt=class{constructor(e,t,n){this.principal=e;this.device=t;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#n="";#s=-1/0;async watch(e,t){
let n=JSON.stringify([e,t]);n!==this.#n&&(this.#n=n,t!==this.#t&&(this.#t=t,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,t?[t]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#i(n)),this.changed()}take({
presence:e,receipt:t,signal:n}){if(e&&this.online.set(M(e.user),!!e.devices),t&&this.#i(t),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let r=M(n.sender);clearTimeout(this.typing.get(r)),this.typing.set(r,setTimeout(
()=>this.stopTyping(r),2*Hs))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#s<Hs)return;this.#s=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,t,n){return e.filter(s=>(this.#e.get(s)?.[t]??
0)>=n)}#i(e){if(e.timeline!==this.#t)return;let t=M(e.reader),{delivered:n=0,read:s=0}=this.#e.get(t)??{};this.#e.set(t,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,pe(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var Zt=class{constructor(e,t,n,s){this.principal=e;this.device=t;this.backend=n;this.changed=s;this.user=M(e),this.live=
new Xt(e,t,s),t.status(r=>{let o=r.phase==="online"&&this.status?.phase!=="online";this.status=r,r.phase==="online"?this.
live.readCursors():this.live.online.clear(),(o||this.current?.members.length===0)&&this.current?.readMembers(),s()}),t.outbox(
r=>{this.outbox=r,s()}),t.timelines(r=>this.#i(r.filter(o=>o.id.startsWith("conv/")))),t.follow(t.settings,T.Followed),t.
window(t.settings,0,1e3,({messages:r,pending:o})=>{let a=[...r,...o.filter(c=>!c.reason)];this.#t=new Map(a.map(c=>[c.type,
H(c)])),s()})}principal;device;backend;changed;user;live;status;outbox=[];openId="";#e=new Map;#t=new Map;#n=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title)}get current(){let e=this.#e.get(this.openId);return e?.title?e:void 0}open(e){
let t=this.#e.get(this.openId);t&&t.id!==e&&(t.close(),this.device.follow(t.id,T.Background)),this.openId=e,this.#s(),this.
changed()}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(t){throw this.#n.delete(e),t}}forget(e){return e===
this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.timeline.left?void 0:this.current,t=e?.members.
map(s=>s.principal)??[],n=new Set([...t,...this.conversations.flatMap(s=>s.partner??[])]);n.delete(this.principal),this.
live.watch([...n].slice(0,1024).sort(),e?.id??"")}isMuted(e){return this.#t.get("mute/"+e)==="true"}toggleMute(e){return this.
device.set("mute/"+e,String(!this.isMuted(e)))}take(e){e.kind==="news"&&this.live.take(e.frame),!(e.kind!=="arrived"||e.
timeline!==this.openId)&&(this.live.stopTyping(M(e.new.sender)),e.new.sender===Qt&&this.current?.readMembers())}#s(){let e=this.
current;!e||e.count>0||(this.device.follow(e.id,T.OnScreen),e.show(ct),e.readMembers())}#i(e){let t=this.#e;this.#e=new Map;
for(let n of e){if(n.left&&this.#n.delete(n.id)){this.forget(n.id);continue}let s=t.get(n.id)??new Yt(this,n);s.timeline=
n,this.#e.set(n.id,s),t.delete(n.id)}t.forEach(n=>n.close()),this.#s(),this.changed()}};function $s(i,e){let t=document.body.appendChild(Vt(i)),n=m(t,"form");return zt(n,s=>e(s).then(()=>t.close())),m(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:n,run:s=>at(n,()=>s().then(()=>t.close()))}}var Gs=i=>i.
split(/[\s,]+/).filter(Boolean);async function Ks({backend:i,conversations:e},t){let{form:n,run:s}=$s("create",c=>i.create(
{title:c("title"),members:Gs(c("members")),open:!!c("open"),hide_history:!!c("hide")}).then(t));xe(n,({join:c})=>c&&s(()=>i.
join(c).then(t)));let r=new Set(e.filter(c=>!c.timeline.left).map(c=>c.id)),a=(await i.openGroups().catch(()=>[])).filter(
({id:c})=>!r.has(c)).map(({id:c,title:d})=>u("li",{},u("span",{},d),u("button",{type:"button",class:"plain","data-join":c,
"aria-label":"Join "+d},"Join")));me(m(n,".people"),a),m(n,".directory").hidden=a.length===0}async function Ws(i){let{account:e,
id:t}=i,{form:n,run:s}=$s("members",o=>e.backend.add(t,Gs(o("members"))));m(n,".leave").onclick=()=>s(()=>e.leave(t)),xe(
n,({remove:o})=>o&&s(()=>e.backend.remove(t,o)));let r=()=>me(m(n,".people"),i.members.map(o=>Oo(i,o)));r(),await i.readMembers(),
r()}function Oo({account:i,moderates:e},{name:t,moderator:n}){let s=t===i.user,r=s||i.live.online.get(t),o=[s&&"you",n&&
"moderator",r&&!s&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","data-remove":t,"aria-labe\
l":"Remove "+t};return u("li",{class:ue({online:r}),"data-key":t},u("span",{},t,o&&u("small",{}," "+o)),e&&!s&&u("button",
a,"Remove"))}var zs="chat.devices",Vs=["laptop","phone","tablet"],Js=()=>{},K=()=>JSON.parse(localStorage.getItem(zs)??"[]");function Qs(i){
addEventListener("storage",Js=i),i()}function Yi(i){localStorage.setItem(zs,JSON.stringify(i)),Js()}var Ys=()=>`${Vs[K().
length%Vs.length]}-${crypto.randomUUID().slice(0,8)}`;function Be(i){let e=K(),t=e.findIndex(n=>n.device===i.device);Yi(
t<0?[...e,i]:e.with(t,i))}var Xs=i=>Yi(K().filter(e=>e.device!==i)),Zs=(i,e)=>Yi(K().map(t=>t.device===i?{...t,cut:e}:t)),
Xi=i=>K().some(e=>e.device===i&&e.cut);var Zi="service-worker.js",Eo=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>Zi});async function er(i){
await navigator.serviceWorker.register(Eo?.createScriptURL(Zi)??Zi);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:i};try{return await e.subscribe(t)}catch(n){if(n.name!=="InvalidStateError")throw n;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var ei=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return K().some(e=>e.device===this.device&&e.push)}async arePossible(){return"Pu\
shManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await er(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await er(this.#e)),this.#t(!0)}async turnOff(){!K().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=K().find(n=>n.device===this.device);t&&Be({...t,push:e})}};function tr(i){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[n,s]=[t.get("device"),t.get("conversation")];!n||!s||(history.replaceState(null,"",location.pathname+
location.search),i(n,s))};addEventListener("hashchange",e),e()}var en=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]);function ir(i,e,t){return{type:"rea\
ction",payload:e,attributes:{target:String(i),on:String(t)},silent:!0}}function nr(i,e,t){let n=H(t);if(!en.has(n))return;
let s=i.get(n)??new Set;t.attributes?.on==="true"?s.add(e):s.delete(e),s.size>0?i.set(n,s):i.delete(n)}var sr={recalled:!0,text:"Message removed",replyTo:0},dt=({type:i})=>i!=="reaction"&&i!=="about";function ti(i){return{id:i.
message_id,seq:g(i),sender:M(i.sender),text:H(i),reactions:new Map,time:new Date(i.client_time??i.server_time),replyTo:Number(
i.attributes?.reply_to)||0,edited:!!i.revision,notice:i.sender===Qt,...i.revision?.redacted&&sr}}function tn(i,e){return{
id:i.id,seq:0,sender:e,text:H(i),reactions:new Map,time:new Date(i.clientTime),replyTo:Number(i.attributes.reply_to)||0,
pending:i}}function rr(i,e){let t=i?.messages??[],n=t.filter(dt).map(ti),s=new Map(n.map(o=>[o.seq,o])),r=(o,a)=>{let c=a.
type==="reaction"&&s.get(Number(a.attributes?.target));c&&nr(c.reactions,o,a)};t.forEach(o=>r(M(o.sender),o));for(let o of i?.
pending??[]){if(o.kind==="append"){dt(o)?n.push(tn(o,e)):o.reason?Object.assign(s.get(Number(o.attributes.target))??{},{
pending:o}):r(e,o);continue}let a=o.kind==="recall"?sr:{text:H(o),edited:!0},c=s.get(o.target);c&&Object.assign(c,{pending:o},
!o.reason&&a)}return n}var nn=i=>new Intl.DateTimeFormat(void 0,i).format,or=i=>i.toDateString()===new Date().toDateString(),
Ao=nn({dateStyle:"long"}),Co=nn({dateStyle:"medium"}),sn=nn({timeStyle:"short"}),rn=i=>or(i)?"Today":Ao(i),ar=i=>or(i)?sn(
i):Co(i);var cr=await Rs(),Do=200,ii=class{constructor(e){this.account=e}account;#e="";#t;#n;get answered(){return!!this.#t}ask(e,t){
let n=JSON.stringify([e,[...t].sort()]);if(!cr||n===this.#e)return;this.#n?.abort(),[this.#e,this.#t,this.#n]=[n,void 0,
new AbortController];let{signal:s}=this.#n;e&&setTimeout(async()=>{let r=await this.#s(e,t,s).catch(()=>{});!r||s.aborted||
(this.#t=r,this.account.changed())},Do)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),
sender:M(t.sender),time:new Date(t.server_time),excerpt:(t.snippet??[]).map(({text:n,match:s})=>s?u("mark",{},n):n)}))}async#s(e,t,n){
n.throwIfAborted();let{backend:s,principal:r,user:o}=this.account,a=await s.token(),c=r===o?t.map(d=>({timeline:d})):[{prefix:"\
conv/"}];return(await Promise.all(c.map(d=>_o({query:e,...d},a,n)))).flat()}};async function _o(i,e,t){let n=await fetch(
cr+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:t,body:JSON.stringify({...i,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var on={All:()=>!0,Groups:i=>i.isGroup,People:i=>!i.isGroup},an=50,ni=class{constructor(e,t,n){this.root=e;this.account=
t;this.#e=m(e,".search"),this.#t=new ii(t),this.#e.oninput=t.changed,xe(e,({folder:s,conversation:r,seq:o})=>{r&&n(r,Number(
o??0)),this.#n=s??this.#n,t.changed()})}root;account;#e;#t;#n="All";#s=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;me(m(this.root,".folders"),Object.keys(on).
map(a=>this.#r(a)));let t=this.#e.value.trim(),n=this.account.conversations.filter(on[this.#n]);this.#t.ask(this.account.
status?.phase==="online"?t:"",n.map(a=>a.id));let s=t?await this.#a(n,t):n.map(a=>this.#d(a));if(e!==this.#s)return;me(m(
this.root,".list"),s.slice(0,t?an:void 0));let r=this.#t.answered?"here and on the server":"on this device",o=`${s.length}\
 found ${r}${s.length>an?`, ${an} shown`:""}`;C(m(this.root,".note"),t?o:s.length?"":"No conversations yet")}#i(e){let t=e.
map(n=>({timelines:[n.id],muted:this.account.isMuted(n.id)}));return Io(zi({children:t},e.map(n=>n.timeline)))}#r(e){let t={
"data-folder":e,"aria-pressed":String(e===this.#n)};return u("button",t,e,this.#i(this.account.conversations.filter(on[e])))}#o(e){
let{outbox:t,user:n}=this.account,s=t.findLast(o=>o.timeline===e.id&&o.kind==="append"&&dt(o)),{newest:r}=e.timeline;return s?
tn(s,n):r&&dt(r)?ti(r):void 0}#d(e){let t=this.#o(e),n=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}: `:
"",s=e.timeline.left?"You are no longer a member":t?n+t.text:"No messages yet",r=e.id===this.account.openId&&"true";return u(
"li",{"data-key":e.id},u("button",{class:"row","data-conversation":e.id,"aria-current":r},...this.#c(e,t),u("span",{class:"\
preview"},s),this.#i([e])))}#c(e,t){let n=!e.isGroup&&this.account.live.online.get(e.title),s=u("span",{class:ue({avatar:!0,
group:e.isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[Jt(e.title,s),u("strong",{},e.title),
n&&u("span",{class:"unseen"},"online"),t&&u("time",{},ar(t.time))]}async#a(e,t){let n=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu");return(await Promise.all(e.map(async r=>{let o=(await this.account.device.messages(r.id)).filter(d=>d.type===
"text").map(ti),a=o.filter(d=>!d.recalled&&n.test(d.text)),c=new Set([...a,...o.filter(d=>d.recalled)].map(d=>d.seq));return[
...a.map(d=>({c:r,...d,excerpt:Ro(d.text,n)})),...this.#t.hits(r.id).filter(d=>!c.has(d.seq)).map(d=>({c:r,...d}))]}))).
flat().sort((r,o)=>+o.time-+r.time).map(r=>u("li",{"data-key":`${r.c.id} ${r.seq}`},u("button",{class:"row found","data-\
conversation":r.c.id,"data-seq":r.seq},...this.#c(r.c,r),u("span",{class:"preview"},`${r.sender}: `,...r.excerpt))))}};function Io({
unread:i,dot:e}){return e&&u("span",{class:ue({badge:!0,dot:!i})},i>0&&String(i),u("span",{class:"unseen"},i?" unread":"\
unread, muted"))}function Ro(i,e){let{index:n,0:s}=e.exec(i),r=n+s.length;return[n>30&&"\u2026",i.slice(Math.max(0,n-30),
n),u("mark",{},s),i.slice(r,r+30),i.length>r+30&&"\u2026"]}var si=class{constructor(e,t){this.account=t;let n=m(e,".composer");this.#e=m(n,"textarea"),this.#t=m(e,".context"),m(this.#t,
"button").onclick=()=>this.#r(),n.onsubmit=s=>{s.preventDefault(),this.#o()},this.#e.oninput=()=>{this.#n.set(t.openId,{
...this.#s,text:this.#e.value}),t.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#r(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#n=new Map;get#s(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#i({text:this.#s.about?.edit?"":this.#s.text,about:{line:e,edit:!1}})}edit(e){
this.#i({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:t}=this.#s;this.#e.value!==
e&&(this.#e.value=e),this.#t.hidden=!t,m(this.#t,"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.
line.text}`:""}#i(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#r(){this.#i({text:this.#s.about?.edit?
"":this.#s.text})}async#o(){let{device:e,openId:t}=this.account,n=this.#s,{about:s}=n,r=n.text.trim();if(!r)return;let o=s?.
edit?s.line.replyTo:s?.line.seq,a={type:"text",payload:r,attributes:o?{reply_to:String(o)}:void 0};this.#i({text:""});try{
await(s?.edit?e.edit(t,s.line.seq,a):e.send(t,a))}catch{this.#n.set(t,n),this.render()}}};var qo=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function dr(i){return i.split(qo).flatMap((e,t)=>{if(t%2===0)return[e];let n=No(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[u("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function No(i){let e=i.split(")").length-i.split("(").length,t=i.length;for(;"\
.,;:!?'".includes(i[t-1])||i[t-1]===")"&&e-- >0;)t--;return i.slice(0,t)}var Lo={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function lr(i,e,t){let n=s=>s.sender===i.account.user;return e.flatMap((s,r)=>{let[o,a]=[e[r-1],
e[r+1]],c=rn(s.time),d=!o||rn(o.time)!==c,v=d&&u("li",{class:"day"},c);if(s.notice)return[v,u("li",{class:"notice","data\
-key":s.id},s.text)];let f=d||o.sender!==s.sender,{pending:w,recalled:W}=s,V=n(s),ci=!a||!n(a)||!a.seq,di=w?.state==="qu\
eued"||w?.state==="unknown",lt=ue({message:!0,own:V,first:f,recalled:W,waiting:di,failed:w?.reason}),Ue=u("strong",{class:ue(
{sender:!0,unseen:V||!f||!i.isGroup})},s.sender);return[v,u("li",{class:lt,"data-key":s.id,"data-seq":s.seq,tabindex:-1},
u("div",{class:"bubble"},Jt(s.sender,Ue),s.replyTo>0&&jo(e.find(re=>re.seq===s.replyTo)),u("span",{class:"text"},...dr(s.
text)),u("time",{},s.edited&&!W&&"edited \xB7 ",sn(s.time)),s.seq>0&&!W&&!i.timeline.left&&Fo(i,s,s.id===t)),!W&&s.reactions.
size>0&&Bo(i,s,s.id===t),w?Uo(w):V&&ci&&!i.timeline.left&&Ho(i,s.seq))]})}function jo(i){return u("span",{class:"quote"},
u("span",{class:"unseen"},"In reply to "),i?`${i.sender}: ${i.text}`:"an earlier message")}function Fo(i,e,t){let n=e.sender===
i.account.user,s={"data-id":e.id,tabindex:!t&&-1},r=a=>u("button",{...s,"data-do":a},a),o=[...en].map(([a,c])=>u("button",
{...s,class:"emoji","data-do":"React","data-emoji":a,"aria-label":c},a));return u("div",{class:"actions"},r("Reply"),n&&
r("Edit"),n?r("Recall"):i.moderates&&r("Remove"),...o)}function Bo(i,e,t){return u("div",{class:"reactions"},...[...e.reactions].
map(([n,s])=>u("button",{"data-do":"React","data-id":e.id,"data-emoji":n,title:[...s].join(", "),"aria-pressed":String(s.
has(i.account.user)),tabindex:!t&&-1,disabled:!!i.timeline.left&&""},`${n} ${s.size}`)))}function Uo({id:i,state:e,reason:t,
detail:n}){let s=o=>!!t&&u("button",{"data-do":o,"data-id":i},o),r=t==="REFUSED"&&n?`: ${n}`:t&&` (${t})`;return u("p",{
class:"state"},Lo[e],r,s("Retry"),s("Discard"))}function Ho(i,e){let t=i.account.live.reached(i.others,"read",e),n=i.account.
live.reached(i.others,"delivered",e);if(!i.isGroup||!t.length)return u("p",{class:"state"},t.length?"Read":n.length?"Del\
ivered":"Sent");let s=u("summary",{},`Read by ${t.length} of ${i.others.length}`);return u("details",{class:"receipt"},s,
t.join(", "))}var $o=40,ri=class{constructor(e,t){this.root=e;this.account=t;this.#e=new si(e,t),this.#t=m(e,".scroll"),this.#n=m(e,".\
messages"),m(e,".mute").onclick=()=>t.toggleMute(t.openId),m(e,".forget").onclick=()=>t.forget(t.openId),m(e,".older").onclick=
()=>t.current?.show(t.current.count+ct),m(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),xe(this.#n,n=>this.#a(
n.do,n.id,n.emoji)),this.#t.onscroll=()=>this.#d(),this.#t.onkeydown=n=>this.#c(n),this.#t.addEventListener("focusin",t.
changed),this.#t.addEventListener("focusout",t.changed)}root;account;#e;#t;#n;#s=[];#i;open(e,t){this.account.open(e);let n=this.
account.current;t&&n?.show(n.timeline.complete-t+ct/2),this.#i=t,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:t,
root:n}=this;C(m(n,"h3"),e.title),C(m(n,".presence"),Go(e)),m(n,".mute").ariaPressed=String(t.isMuted(e.id));let s=!!e.timeline.
left;m(n,".members").hidden=!e.isGroup||s,m(n,".mute").hidden=s,m(n,".composer").hidden=s,m(n,".gone").hidden=!s,C(m(n,"\
.gone p"),s?"You were removed from this group, or left it on another device.":""),m(n,".older").hidden=!e.window?.older;
let r=[...t.live.typing.keys()],o=r.length?`${r.join(", ")} ${r.length>1?"are":"is"} typing\u2026`:"";C(m(n,".typing"),o),
this.#s=rr(e.window,t.user),me(this.#n,lr(e,this.#s,this.#r()?.dataset.key)),this.#e.render(),this.#o(),this.#d()}#r(){return this.#n.
querySelector(".message:focus-within")}#o(){if(this.#i===void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#t:
this.#e,t=this.#i?this.#n.querySelector(`[data-seq="${this.#i}"]`):e;t?.focus(),t&&(this.#i=void 0)}#d(){let e=this.account.
current?.window?.timeline;!e||e.left||e.read<e.complete&&!document.hidden&&this.#t.scrollTop>-$o&&this.account.device.markRead(
e.id,e.complete)}#c(e){let t={ArrowUp:-1,ArrowDown:1}[e.key];if(!t)return;e.preventDefault();let n=[...this.#n.querySelectorAll(
".message")],s=this.#r();(s?n[n.indexOf(s)+t]:n.at(-1))?.focus()}#a(e,t,n){let{device:s,openId:r,user:o}=this.account,a=this.#s.
find(c=>c.id===t);switch(this.#e.focus(),e){case"Reply":return this.#e.reply(a);case"Edit":return this.#e.edit(a);case"R\
ecall":case"Remove":return s.recall(r,a.seq);case"React":return s.send(r,ir(a.seq,n,!a.reactions.get(n)?.has(o)));case"R\
etry":return s.retry(r,t);case"Discard":return s.discard(r,t)}}};function Go({account:i,others:e,members:t,isGroup:n,timeline:s}){
if(s.left||n&&t.length===0)return"";let r=e.some(c=>i.live.online.has(c)),o=e.filter(c=>i.live.online.get(c)).length,a=t.
length===1?"1 member":`${t.length} members`;return n?r?`${a}, ${o+1} online`:a:r?o?"online":"offline":""}var Ko={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},oi=class{constructor(e,t){
this.seat=e;let n=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#i("h2").textContent=n;let s=this.#i(
".network");s.onchange=()=>Zs(e.device,!s.checked),this.#i(".sign-out").onclick=()=>this.#a(),this.#r(Ji(t)).catch(r=>C(
this.#i(".trouble"),r.message))}seat;element=Vt("device");#e;#t;#n=!1;#s=0;followSwitch(){this.#i(".notify").ariaPressed=
String(!!this.#t?.on);let e=Xi(this.seat.device);this.#i(".network").checked=!e,!(!this.#e||e===this.#n)&&(this.#n=e,C(this.#i(
".trouble"),""),this.#e.account.device.setOnline(!e))}changed=()=>{this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#c()})};show(e){
sessionStorage.setItem(this.seat.device,e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.
remove(),sessionStorage.removeItem(this.seat.device),this.#e?.account.device.close()}#i(e){return m(this.element,e)}async#r(e){
let{user:t,device:n}=this.seat;this.seat.credentials||(this.seat.credentials=await Gt(t,n),Be(this.seat));let{principal:s,
session:r}=this.seat.credentials,o=new $t(r),a=await Wi({user:s,device:n,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,
dial:f=>Xi(n)?{send(){},close(){}}:e(f),onEvent:f=>this.#d(f)}),c=new Zt(s,a,o,this.changed),d=new ri(this.#i(".thread"),
c),v=new ni(this.#i(".side"),c,(f,w)=>d.open(f,w));this.#e={account:c,sidebar:v,thread:d},this.#i(".new").onclick=()=>Ks(
c,f=>d.open(f,0)),this.#i(".members").onclick=()=>Ws(c.current),this.#i(".back").onclick=()=>{let f=c.openId;c.open(""),
this.#c(),v.focus(f)},c.open(sessionStorage.getItem(n)??""),this.#o(new ei(n,o)),this.followSwitch()}async#o(e){if(this.#t=
e,!await e.arePossible().catch(()=>!1))return;let[t,n]=[this.#i(".notify"),this.#i(".trouble")],s=r=>C(n,r.message);t.hidden=
!1,t.onclick=()=>{C(n,""),(e.on?e.turnOff():e.turnOn()).catch(s)},await e.renew().catch(s)}#d(e){let t=this.#e?.account;
if(t?.take(e),e.kind==="history_changed"&&C(this.#i(".trouble"),"The cluster was restored or replaced. This device now f\
ollows its history."),e.kind!=="arrived"||e.timeline!==t?.openId||e.new.type!=="text")return;let[n,s]=[this.#i(".announc\
er"),M(e.new.sender)];s!==t.user&&n.append(u("span",{},`${s}: ${H(e.new)} `)),n.childElementCount>10&&n.firstElementChild.
remove()}#c(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:n}=this.#e,{status:s,outbox:r,
current:o}=e,a=s?.phase??"connecting";this.element.dataset.phase=a;let c=a!=="online"&&r.length?` \xB7 ${r.length} to se\
nd`:"",d=a==="online"&&!s?.clusterAvailable;if(C(this.#i(".phase"),d?"Waiting for the cluster":Ko[a]+c),(a==="failed"||a===
"stopped")&&C(this.#i(".trouble"),s?.error?.message??""),a!=="failed"){for(let v of[".new",".members"])this.#i(v).disabled=
this.#n;this.element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId),e.watch(),t.render(),
o&&n.render(o)}}async#a(){let e=this.#e?.account,t=e?.outbox.length;if(t&&!confirm(`Sign out, and lose what this device \
has not sent (${t})?`))return;let{user:n,device:s,credentials:r}=this.seat;this.#t?.on&&await this.#t.turnOff().catch(console.
warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${r?.principal??n}#${s}`),Xs(s)}};var Wo=await Is(),Y=new Map,B=m(document,"#sign-in"),cn=m(document,"#add");function ai(i){B.hidden=!i&&Y.size>0,cn.hidden=
!B.hidden,m(B,"#three").hidden=Y.size>0,m(B,"#cancel").hidden=Y.size===0,B.hidden||m(B,"input").focus()}async function ur(...i){
for(let e of i){let t=Ys();Be({user:e,device:t,credentials:await Gt(e,t)})}B.reset(),ai(!1)}cn.onclick=()=>ai(!0);m(B,"#\
cancel").onclick=()=>{ai(!1),cn.focus()};m(B,"#three").onclick=()=>at(B,()=>ur("histo","ronin","sydney"));zt(B,async i=>{
await ur(i("user")),m(B.previousElementSibling,".network").focus()});Qs(()=>{let i=K();for(let[e,t]of Y)i.some(n=>n.device===
e)||(t.close(),Y.delete(e));for(let e of i){if(!Y.has(e.device)){let t=new oi(e,Wo);Y.set(e.device,t),B.before(t.element)}
Y.get(e.device).followSwitch()}ai(!1)});tr((i,e)=>Y.get(i)?.show(e));document.addEventListener("visibilitychange",()=>Y.
forEach(i=>i.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
